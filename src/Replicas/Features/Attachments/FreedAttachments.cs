namespace Hhs.Actors.Attachments;

/// <summary>Result of deleting the attachments that no object refers to.</summary>
/// <param name="Count">The number of deleted attachments.</param>
/// <param name="Bytes">The approximate number of bytes that were freed.</param>
/// <param name="InDoubt">The number of attachments that were not deleted, because an object that may refer to them cannot be read in full.</param>
public sealed record FreedAttachments(int Count, long Bytes, int InDoubt);

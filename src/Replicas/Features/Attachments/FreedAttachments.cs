namespace Hhs.Actors.Attachments;

/// <summary>Result of deleting the attachments that nothing names.</summary>
/// <param name="Count">How many were deleted.</param>
/// <param name="Bytes">About the bytes that they took.</param>
/// <param name="InDoubt">How many stay, since an object that may name them cannot be read whole.</param>
public sealed record FreedAttachments(int Count, long Bytes, int InDoubt);

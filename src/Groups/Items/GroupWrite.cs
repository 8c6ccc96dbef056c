namespace Hhs.Groups;

/// <summary>One write to a group, as its device has decrypted it.</summary>
/// <param name="Id">The hash that apps know. It stays the same across chapters and restarts.</param>
/// <param name="Device">The device that wrote it.</param>
/// <param name="Number">Its number among the writes of that device.</param>
/// <param name="Transaction">The JSON, which has passed <see cref="GroupItems.CheckForm"/>.</param>
/// <param name="Person">The key id of the device's person.</param>
/// <param name="Author">The person as the rules see her, or null if the device may not write.</param>
/// <param name="IsOwn">True if this device wrote it.</param>
internal sealed record GroupWrite(ContentHash Id, KeyId Device, long Number, Literal.Map Transaction, string Person, RuleAuthor? Author, bool IsOwn)
{
    /// <summary>The person as the rules see her, with the id of this write.</summary>
    public RuleAuthor? Author { get; init; } = Author?.Of(Id);

    /// <summary>True if the transaction is known to refer to no attachment.</summary>
    public bool HasNoAttachments { get; init; }
}

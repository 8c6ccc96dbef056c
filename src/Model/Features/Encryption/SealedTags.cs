namespace Hhs.Model.Types.Sealed;

/// <summary>The tag keys by which a private object's entries are indexed. Tags describe only the unencrypted parts of an entry.</summary>
internal static class SealedTags
{
    /// <summary>The key of the tag that names the entry's author.</summary>
    public const string Author = "by";

    /// <summary>The key of the tag that names a device added by a card.</summary>
    public const string Device = "device";

    /// <summary>The key of the tag that names a device that joined by a link.</summary>
    public const string Guest = "guest";

    /// <summary>The key of the tag that names the person on a card, also in a join.</summary>
    public const string Person = "person";

    /// <summary>The key of the tag that names the person on a card that is not part of a join.</summary>
    public const string CardPerson = "brought";

    /// <summary>The key of the tag that names a revoked device. <see cref="RevokedDeviceValue"/> gives its value.</summary>
    public const string RevokedDevice = "struck";

    /// <summary>The key of the tag that names an entry whose changes are undone.</summary>
    public const string Undone = "undone";

    /// <summary>The key of the tag that names a link that the entry opens.</summary>
    public const string Link = "link";

    /// <summary>The key of the tag that names a link that the entry closes.</summary>
    public const string Closed = "closed";

    /// <summary>The key of the tag that names the link by which a guest joins.</summary>
    public const string Joined = "joined";

    /// <summary>The key of the tag that names the epoch whose key the entry distributes.</summary>
    public const string Epoch = "epoch";

    /// <summary>The key of the tag that names an epoch whose key the author requests.</summary>
    public const string RequestedEpoch = "needed";

    /// <summary>The tag of every entry that has changes of rights, key boxes or key requests.</summary>
    public static readonly Tag Plain = new("plain", "t");

    /// <summary>
    /// Returns the tag value for a revoked device. It includes the revoking person, because anybody can revoke a device that is not theirs.
    /// </summary>
    public static string RevokedDeviceValue(string device, string person) => $"{device} {person}";

    /// <summary>Returns the key of the tag that names a person who gains or loses the right.</summary>
    public static string RightOf(Right right) => Change.NameOf(right);

    /// <summary>Returns the key of the tag that names a person who loses the right.</summary>
    public static string TakenOf(Right right) => $"{Change.NameOf(right)}-taken";
}

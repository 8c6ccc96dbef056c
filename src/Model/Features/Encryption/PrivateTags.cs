namespace Hhs.Model;

/// <summary>The tag keys by which a private object's entries are indexed. Tags describe only the unencrypted parts of an entry.</summary>
internal static class PrivateTags
{
    /// <summary>The key of the tag that names the entry's author.</summary>
    public const string Author = "by";

    /// <summary>The key of the index tag that names a device which the entry adds directly, without an invitation link.</summary>
    public const string Device = "device";

    /// <summary>The key of the index tag that names a device which joins by an invitation link.</summary>
    public const string Guest = "guest";

    /// <summary>The key of the index tag that names the person whose device the entry adds, directly or by an invitation link.</summary>
    public const string Person = "person";

    /// <summary>The key of the index tag that names the person whose device the entry adds directly, without an invitation link.</summary>
    public const string CardPerson = "brought";

    /// <summary>The key of the tag that names a revoked device. <see cref="RevokedDeviceValue"/> gives its value.</summary>
    public const string RevokedDevice = "struck";

    /// <summary>The key of the tag that names an entry whose changes are undone.</summary>
    public const string Undone = "undone";

    /// <summary>The key of the index tag that names an invitation link which the entry opens.</summary>
    public const string Link = "link";

    /// <summary>The key of the index tag that names an invitation link which the entry closes.</summary>
    public const string Closed = "closed";

    /// <summary>The key of the index tag that names the invitation link by which the entry's author joins.</summary>
    public const string Joined = "joined";

    /// <summary>The key of the index tag that names the epoch (period of one encryption key) whose key the entry distributes.</summary>
    public const string Epoch = "epoch";

    /// <summary>The key of the index tag that names an epoch (period of one encryption key) whose key the author requests.</summary>
    public const string RequestedEpoch = "needed";

    /// <summary>The index tag of every entry that changes rights, distributes keys or requests keys.</summary>
    public static readonly Tag Plain = new("plain", "t");

    /// <summary>The keys of the tags that name a possible recipient of encryption keys.</summary>
    public static readonly string[] OfRecipients = [Device, Guest, Link];

    /// <summary>
    /// Returns the index tag value for a device revocation.
    /// Anybody can sign a revocation of any device, but it takes effect only if the device belongs to the signer.
    /// So the value names both the device and the signer.
    /// </summary>
    public static string RevokedDeviceValue(string device, string person) => $"{device} {person}";

    /// <summary>Splits a result of <see cref="RevokedDeviceValue"/>.</summary>
    public static (string Device, string Person) ParseRevokedDevice(string value)
    {
        string[] parts = value.Split(' ');
        return (parts[0], parts[1]);
    }

    /// <summary>Returns the key of the tag that names a person who gains or loses the right.</summary>
    public static string RightOf(Right right) => AccessChange.NameOf(right);

    /// <summary>Returns the key of the tag that names a person who loses the right.</summary>
    public static string TakenOf(Right right) => $"{AccessChange.NameOf(right)}-taken";
}

namespace Hhs.Groups;

/// <summary>Encrypts the records that never leave this device, such as its unsent writes and its seeds, with a key that follows from the node's key.</summary>
internal sealed class LocalCipher(MemberSecret node, ContentHash group, IRandomSource random)
{
    private readonly byte[] _key = GroupCrypto.Labelled("local").Hash(group).ToKey(GroupCrypto.RootOf(node));

    public byte[] Encrypt(ReadOnlySpan<byte> plain)
    {
        byte[] salt = new byte[SaltBytes];
        random.Fill(salt);
        return [.. salt, .. GroupCrypto.Encrypt(KeyFor(salt), plain)];
    }

    /// <summary>Returns null if the record was written with another node key.</summary>
    public byte[]? TryDecrypt(ReadOnlySpan<byte> record) => GroupCrypto.TryDecrypt(KeyFor(record[..SaltBytes]), record[SaltBytes..]);

    private byte[] KeyFor(ReadOnlySpan<byte> salt) => new FieldWriter().Fixed(salt).ToKey(_key);

    private const int SaltBytes = 16;
}

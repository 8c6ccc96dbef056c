using System.Runtime.InteropServices;
using System.Security.Cryptography;
using System.Text;
using Hhs.Protocols;

namespace Hhs.Login;

/// <summary>Issues and verifies a server's receipts, which prove that the server has accepted a part of an object's history.</summary>
/// <remarks>
/// A receipt is an HMAC of the object's id and some heads. Its key is derived from the server's identity, so a restored server and
/// all instances of a cluster can verify it without stored state. Any thread may call this class.
/// </remarks>
internal sealed class ReceiptIssuer(SecretKey server)
{
    private readonly byte[] _key = new MemberSecret(server).Derive("receipt");

    public LoginMessage.Receipt Issue(string name, ContentHash id, Position heads) => new(name, MacOf(id, heads), heads);

    /// <summary>Returns true if this server has issued the receipt for the object.</summary>
    public bool Verify(ContentHash id, LoginMessage.Receipt receipt) => CryptographicOperations.FixedTimeEquals(
        MemoryMarshal.AsBytes(MacOf(id, receipt.Heads).AsSpan()), MemoryMarshal.AsBytes(receipt.Mac.AsSpan()));

    /// <summary>Returns the receipts that must reach a device before one of the server's own sync messages does.</summary>
    /// <remarks>
    /// A response with entries gets a receipt too. If a download is interrupted, the device lacks the announced heads,
    /// so their receipt would prove nothing about the entries that have arrived.
    /// </remarks>
    public IEnumerable<LoginMessage.Receipt> IssueFor(string name, ContentHash id, ReadOnlyMemory<byte> syncMessage) =>
        HeadsIn(syncMessage).Chunk(LoginMessage.Receipt.HeadsMax).Select(heads => Issue(name, id, Position.Of(heads)));

    private static IEnumerable<ContentHash> HeadsIn(ReadOnlyMemory<byte> syncMessage)
    {
        if (EntriesMessage.TryOpen(syncMessage, out var packed, out _)) return HeadsIn(packed);
        if (!SyncMessage.TryDecode(syncMessage.Span, out var message, out _)) return [];
        return message switch
        {
            SyncMessage.NewFrontier announcement => announcement.Frontier,
            SyncMessage.PayloadMsg payload => [payload.Hash],
            _ => [],
        };
    }

    private static IEnumerable<ContentHash> HeadsIn(EntriesMessage message)
    {
        if (message.Kind == EntriesMessage.Announcement) return message.ReadOwnFrontier() ?? Position.Empty;
        return message.Kind == EntriesMessage.Response ? message.ReadOwnHeads() : [];
    }

    private string MacOf(ContentHash id, Position heads) =>
        Convert.ToBase64String(HMACSHA256.HashData(_key, Encoding.ASCII.GetBytes($"{id} {string.Join(' ', heads)}")));
}

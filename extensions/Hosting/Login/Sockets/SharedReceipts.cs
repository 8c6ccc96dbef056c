using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using Hhs.Login;
using Hhs.Protocols;

namespace Hhs.Hosting;

/// <summary>Issues the receipts of a pushed change once for all the sockets that carry it.</summary>
/// <remarks>A message is recognized by its memory, which those sockets share, and its receipts are freed with it. Any thread may call this class.</remarks>
internal static class SharedReceipts
{
    private static readonly ConditionalWeakTable<byte[], Issued> ByMessage = [];

    private sealed record Issued(string Name, ReadOnlyMemory<byte> Message, LoginMessage.Receipt[] Receipts);

    public static IEnumerable<LoginMessage.Receipt> IssueFor(ReceiptIssuer issuer, string name, ContentHash id, ReadOnlyMemory<byte> message)
    {
        bool mayBeShared = message.Length >= SharedBytesMin && EntriesMessage.IsAnnouncement(message.Span);
        if (!mayBeShared || !MemoryMarshal.TryGetArray(message, out var bytes)) return issuer.IssueFor(name, id, message);
        var issued = ByMessage.GetValue(bytes.Array!, _ => new(name, message, [.. issuer.IssueFor(name, id, message)]));
        return issued.Name == name && issued.Message.Equals(message) ? issued.Receipts : issuer.IssueFor(name, id, message);
    }

    private const int SharedBytesMin = 128;   // A shorter message has only a few heads.
}

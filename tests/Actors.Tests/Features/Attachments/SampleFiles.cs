using Hhs.Actors.Attachments;
using Hhs.Actors.Node;
using Hhs.Actors.Objects;
using Hhs.Model.Dag;

namespace Hhs.Actors.Tests.Attachments;

/// <summary>Contents for attachments, and ways to get them back.</summary>
internal static class SampleFiles
{
    /// <summary>Random bytes, the same for one length.</summary>
    public static byte[] Bytes(int length)
    {
        var bytes = new byte[length];
        new Random(length).NextBytes(bytes);
        return bytes;
    }

    public static async Task<byte[]> ReadAsync(this HhsNode node, Attachment attachment)
    {
        await using var stream = await node.Attachments.OpenAsync(attachment);
        var all = new MemoryStream();
        await stream.CopyToAsync(all);
        return all.ToArray();
    }

    public static async Task<IReadOnlyList<Entry>> EntriesAsync(this HhsNode node, Attachment attachment) =>
        (await node.Runtime.Host.AskAsync<ObjectProtocol.Log>(attachment.Id, new ObjectProtocol.GetLog(0, int.MaxValue), default)).Entries;

    /// <summary>Progress that is told at once, on the thread that reports it.</summary>
    public sealed class Told(Action<long> tell) : IProgress<long>
    {
        public void Report(long value) => tell(value);
    }
}

using Hhs.Model.Dag;

namespace Hhs.Protocols.Tests.Sync;

/// <summary>The messages in which a server sends a long history to a new device.</summary>
public class DeviceDownloadTests
{
    [Fact]
    public void The_heads_of_each_message_can_be_read_without_its_payloads()
    {
        var responses = Download(stepDelay: TimeSpan.Zero);
        Assert.NotEmpty(responses);
        foreach (var response in responses)
        {
            Assert.True(EntriesMessage.TryOpen(response[..^1], out var truncated, out _));
            Assert.Equal([EntriesIn(response)[^1].Entry.Hash], truncated.ReadOwnHeads());
        }
    }

    [Fact]
    public void Messages_grow_only_on_a_fast_line()
    {
        Assert.InRange(LargestText(Download(stepDelay: TimeSpan.Zero)), 128 << 10, 260 << 10);
        Assert.InRange(LargestText(Download(stepDelay: TimeSpan.FromSeconds(1))), 1, 68 << 10);

        static int LargestText(List<ReadOnlyMemory<byte>> responses) => responses.Max(response => EntriesIn(response).Sum(entry => entry.Bytes));
    }

    private static List<ReadOnlyMemory<byte>> Download(TimeSpan stepDelay)
    {
        var (star, random, bytes) = (new Star(), new Random(1), new byte[600]);
        for (int i = 0; i < 1_500; i++)
        {
            random.NextBytes(bytes);
            star.Server.Write(Convert.ToBase64String(bytes));
        }
        var device = star.Join();
        star.Server.Wire = (_, message) =>
        {
            device.Down.Send(message);
            device.Down.Stop();
        };
        for (int step = 0; step < 100 && !device.Heads.Equals(star.Server.Replica.Frontier); step++)
        {
            star.Server.Pass(stepDelay);
            device.Down.Resume();
            star.Deliver();
        }
        Assert.Equal(star.Server.Replica.Frontier, device.Heads);
        return device.Down.Messages.FindAll(message => message.Span[0] == EntriesMessage.Response);
    }

    private static List<(Entry Entry, int Bytes)> EntriesIn(ReadOnlyMemory<byte> response)
    {
        Assert.True(EntriesMessage.TryOpen(response, out var message, out _));
        Assert.True(message.TryRead(out var entries, out _, out _));
        return entries;
    }
}

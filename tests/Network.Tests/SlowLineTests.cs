using System.Diagnostics;
using Hhs.Actors.Node;
using Hhs.Actors.Settings;
using Hhs.Actors.Tests;

namespace Hhs.Network.Tests;

/// <summary>Bob downloads Ann's film on a slow line, while she goes on writing.</summary>
[Trait("Category", "Long"), Trait("Category", "Release"), Trait("Category", "Soak")]
public sealed class SlowLineTests
{
    [Theory(Timeout = Hang.Test)]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_small_change_overtakes_a_large_file_transfer_on_a_slow_connection(bool isRelayed)
    {
        var cancel = TestContext.Current.CancellationToken;
        var settings = new HhsSettings { Introduce = false, Objects = new() { FetchTimeout = Hang.Wait } };
        var listening = settings with { Listen = [new("ws://127.0.0.1:0")] };
        await using var relay = await HhsNode.StartAsync(listening with { Relay = new() { Blind = true } });
        await using var ann = await HhsNode.StartAsync(isRelayed ? settings with { Via = [relay.Address()] } : listening);
        var address = isRelayed ? ann.Peers.Doors[0] : ann.Address();
        using var line = new SlowLine(address.Endpoint.Port);
        await using var bob = await HhsNode.StartAsync(settings with { Peers = [address with { Endpoint = new UriBuilder(address.Endpoint) { Port = line.Port }.Uri }] });
        var anns = await ann.Objects.CreateAsync<LogHandle>("films");
        var bobs = await bob.OpenAsync<LogHandle>(anns.Id, cancel);
        var film = await ann.Attachments.AddAsync(new MemoryStream(new byte[10 << 20]), "film.mp4", cancel: cancel);
        await anns.AppendAsync(film.ToLiteral(), cancel);

        for (int change = 1; change <= 5; change++)
        {
            await Eventually.Holds(() => line.Passed > change * 200_000, "the film is on its way");
            var waited = Stopwatch.StartNew();
            await anns.AppendAsync($"change {change}", cancel);
            await Eventually.Holds(async () => await bobs.CountAsync() == 1 + change, "Bob has the change");
            TestContext.Current.TestOutputHelper!.WriteLine($"the change took {waited.ElapsedMilliseconds} ms; the line has hoarded {line.HoardedMax} bytes");
        }

        // Two or three pieces as a rule. A busy machine answers several pings at once, which widens the window for a moment.
        Assert.InRange(line.HoardedMax, 0, 1 << 20);
    }
}

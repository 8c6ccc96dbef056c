using Akka.Actor;
using Hhs.Actors.Node;
using Hhs.Actors.Settings;

namespace Hhs.Actors.Tests.Node;

/// <summary>The end of a node, or of the actor system that it is in, while the app writes: a click that saves, and a window that closes right after.</summary>
public sealed class NodeShutdownTests
{
    [Theory(Timeout = Hang.Test)]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Writes_begun_before_the_node_stops_are_stored(bool isInAppsSystem)
    {
        var folder = Directory.CreateTempSubdirectory("hhs-ending-");
        try
        {
            var system = isInAppsSystem ? ActorSystem.Create("app", LogProbe.Config) : null;
            var settings = new HhsSettings { DataDirectory = folder.FullName };
            var node = system is null ? await HhsNode.StartAsync(settings) : await HhsNode.StartInAsync(system, settings);
            var (notes, events) = (await node.MapAsync<string>("notes"), await node.LogAsync<string>("events"));
            Task[] begun = [notes.PutAsync("1", "bread"), .. Enumerable.Range(0, 100).Select(number => events.AppendAsync($"{number}"))];
            await (system?.Terminate() ?? node.DisposeAsync().AsTask());
            await Task.WhenAll(begun);

            await using var again = await HhsNode.StartAsync(new() { DataDirectory = folder.FullName });
            Assert.Equal("bread", await (await again.MapAsync<string>("notes")).GetAsync("1"));
            Assert.Equal(100, await (await again.LogAsync<string>("events")).CountAsync());
        }
        finally
        {
            folder.Delete(recursive: true);
        }
    }
}

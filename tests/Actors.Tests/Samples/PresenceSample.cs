using Hhs.Actors.Node;
using Hhs.Model.Json;

namespace Hhs.Actors.Tests.Samples;

/// <summary>The C# of docs/data/presence.md.</summary>
public sealed class PresenceSample
{
    [Fact(Timeout = Hang.Test)]
    public async Task Presence_shows_the_name_from_the_node_settings()
    {
        await using var node = await HhsNode.StartAsync(new() { Name = "Ann", IsOffline = true });
        var notes = await node.TextAsync("notes");
        using var drawn = new CancellationTokenSource();
        var cancel = drawn.Token;
        await Assert.ThrowsAnyAsync<OperationCanceledException>(async () =>
        {
            var presence = notes.Object.Presence;                             // one person for each handle
            await presence.SetAsync(Literal.Map.Of(("status", "reading")));   // with the name of the setting hhs.name
            await foreach (var people in presence.ChangesAsync(cancel))
                Draw(people.Select(person => person.Name));
        });

        void Draw(IEnumerable<string?> names)
        {
            Assert.Equal("Ann", Assert.Single(names));
            drawn.Cancel();
        }
    }
}

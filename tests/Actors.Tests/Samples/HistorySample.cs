using Hhs.Actors.Node;

namespace Hhs.Actors.Tests.Samples;

/// <summary>The sample of docs/data/history.md.</summary>
public sealed class HistorySample
{
    [Fact(Timeout = Hang.Test)]
    public async Task History_shows_the_writer_and_the_inserted_text_of_a_change()
    {
        await using var node = await HhsNode.StartAsync(new() { Name = "Ann" });
        var notes = await node.TextAsync("notes");
        await notes.InsertAsync(0, "Buy milk");
        var change = (await notes.Object.HistoryAsync())[0];
        var did = await notes.CompareAsync(change.Before, change.Version);
        var authors = await notes.AuthorsAsync();
        Assert.Equal(("Ann", "Buy milk", "Ann"), (change.By[0].Name, did.Splices[0].Inserted, authors[0].Name));
    }
}

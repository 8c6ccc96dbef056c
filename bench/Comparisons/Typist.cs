using Hhs.Actors.Node;
using Hhs.Model.Hashing;

namespace Hhs.Bench.Peers;

/// <summary>
/// The trace of <see cref="TypingTrace"/> as an editor would give it to a node: what is typed in one go is written as one entry, and all of it is on disk.
/// </summary>
internal static class Typist
{
    /// <summary>Types the trace into a new text of a new node in that folder; answers the text and its entries.</summary>
    internal static async Task<(ContentHash Id, string Text, int Entries)> TypeAsync(string folder, int edits)
    {
        await using var node = await HhsNode.StartAsync(new() { DataDirectory = folder });
        var text = await node.Objects.CreateAsync<TextHandle>();
        await TypeAsync(text, TypingTrace.Generate(edits));
        return (text.Id, await text.TextAsync(), (await text.Object.StatusAsync()).Entries);
    }

    /// <summary>Types a part of the trace; done when it is stored.</summary>
    internal static async Task TypeAsync(TextHandle text, IEnumerable<(int Index, char? Inserted)> edits)
    {
        await using var typing = text.Typing(TimeSpan.FromHours(1));   // only where the cursor jumps
        int waiting = 0;
        foreach (var (index, inserted) in edits)
        {
            var stroke = inserted is { } unit ? typing.InsertAsync(index, unit.ToString()) : typing.DeleteAsync(index, 1);
            if (++waiting % 1000 == 0) await typing.SaveAsync();
            else _ = stroke;
        }
    }
}

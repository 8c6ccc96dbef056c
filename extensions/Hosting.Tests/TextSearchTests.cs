using System.Linq.Expressions;
using Hhs.Actors.Collections;
using Hhs.Actors.Node;
using Hhs.Replicas;

namespace Hhs.Hosting.Tests;

public sealed class TextSearchTests
{
    public sealed record Note(string? Text);

    [Fact(Timeout = Hang.Test)]
    public async Task A_case_insensitive_text_query_on_a_map_matches_the_same_items_as_string_Contains()
    {
        string[] texts = ["", "Müller", "MÜLLER & Co", "muller", "ΣΊΣΥΦΟΣ", "σίσυφος", "a \"b\"\n\0", "\"B", "ＡＢ", "ａ", "\uE000", "😀\U0010FFFD", "😀"];
        await using var node = await HhsNode.StartAsync(new());
        var notes = await node.MapAsync<Note>("notes");
        await notes.PutAsync(texts.Append(null).Select((text, i) => KeyValuePair.Create($"{i:00}", new Note(text))));

        foreach (string word in texts)
        {
            Expression<Func<Note, bool>> condition = note => note.Text!.Contains(word, StringComparison.OrdinalIgnoreCase);
            Assert.True(new QueryConditions<Note>([condition], ((ReplicatedMap<Note>)notes).Format).AreAllIndexed);
            var found = await notes.Where(condition).ToListAsync();
            Assert.Equal(texts.Where(text => text.Contains(word, StringComparison.OrdinalIgnoreCase)), found.Select(note => note.Value.Text));
        }
    }
}

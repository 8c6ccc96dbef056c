using Hhs.Model.Types.Text;

namespace Hhs.Model;

/// <summary>Builds the data that a snapshot of a text contains: each run (consecutive characters from one insert) that is not deleted, with its id.</summary>
/// <remarks>Source: docs/protocol/states.md.</remarks>
internal static class TextCollections
{
    public static IEnumerable<StateCollection> Of(ReplicatedText text, TextView view) => [new(StateNames.Runs, IsKeyed: false, () => Items(text, view))];

    // Serializes each run (consecutive characters from one insert) as a JSON array.
    // The bytes are written directly for speed, because a text can have one run for every keystroke.
    private static IEnumerable<StateItem> Items(ReplicatedText text, TextView view)
    {
        var json = new JsonBuffer();
        foreach (var run in VisibleRun.Of(view))
        {
            json.Clear();
            json.Add("[\""u8);
            text.Scope.Log.HashOf(run.Entry).FormatTo(json.Room(ContentHash.TextLength));
            json.Advance(ContentHash.TextLength);
            json.Add("\","u8);
            json.Advance(NumberText.Format(run.Offset, json.Room(NumberText.BytesMax)));
            json.Add((byte)',');
            CanonicalJson.WriteString(text.Units(run.First, run.Length), json);
            json.Add((byte)']');
            yield return new(default, json.Written.ToArray(), run.Length);
        }
    }
}

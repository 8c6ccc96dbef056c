using System.Globalization;
using System.Text.Json.Nodes;
using Hhs.Actors.Collections;
using Hhs.Actors.Node;
using Hhs.Replicas;

namespace Hhs.Node;

/// <summary>The generated data of the archive demo, and the two bulk operations that write and compare it.</summary>
/// <param name="count">The number of cards in the archive.</param>
internal sealed class ArchiveCards(int count)
{
    private sealed record Card(string Title, string Place);

    /// <summary>The keys of the archive's cards from one year. The phone's partial copy holds only these cards.</summary>
    public string[] OfYear { get; } = [.. Enumerable.Range(0, count).Where(card => card % Years == Year - FirstYear).Select(KeyOf)];

    /// <summary>The keys of the cards that the phone changes.</summary>
    public string[] OfPhone => [.. OfYear.Take(EditedMax)];

    /// <summary>
    /// The keys of the cards that the archive node edits. They include half of the cards that the phone edits, so that the edits are concurrent.
    /// </summary>
    public string[] OfArchive => [.. OfYear.Skip(OfPhone.Length / 2).Take(EditedMax)];

    public static string AddedBy(string node) => $"{Year}-by-the-{node}";

    /// <summary>
    /// Writes each card as a separate entry, to create a long history. <c>hhs import</c> is not used, because it puts many rows into one entry.
    /// </summary>
    public static async Task FillAsync(HhsNode node, int count, CancellationToken cancel)
    {
        var cards = (ReplicatedMap<Card>)node.Map<Card>(Name);
        var record = (await cards.RecordAsync(cancel)).Object;
        var pending = new Queue<Task>();   // The next batch is validated while the previous batch is written to disk.
        foreach (int[] batch in Enumerable.Range(0, count).Chunk(BatchCards))
        {
            if (pending.Count == PendingBatchesMax) await pending.Dequeue().WaitAsync(cancel);
            pending.Enqueue(record.ApplyAllAsync([.. batch.Select(card => new MapMessages.Put([cards.Format.Write(KeyOf(card), CardOf(card))]))]));
        }
        await Task.WhenAll(pending);
    }

    /// <summary>
    /// Returns two hashes by which the demo compares its nodes. One covers the cards that the phone syncs.
    /// The other covers the cards that only the phone edited.
    /// The cards are read directly, because <c>hhs show</c> and <c>hhs query</c> would read the whole archive.
    /// </summary>
    public static async Task<JsonObject> ReadAsync(ObjectHandle archive, int count)
    {
        var cards = new ArchiveCards(count);
        var items = await archive.AskAsync<IReadOnlyList<StoredItem>>(new MapMessages.Get([.. cards.OfYear, AddedBy("phone"), AddedBy("archive")]));
        HashSet<string> ofPhone = [.. cards.OfPhone.Except(cards.OfArchive), AddedBy("phone")];
        return new() { ["found"] = items.Count, ["hash"] = Hash(items), ["ofPhone"] = Hash(items.Where(item => ofPhone.Contains(item.Key))) };
    }

    private static string Hash(IEnumerable<StoredItem> items) =>
        CanonicalJson.Hash(Literal.Map.FromPairs([.. items.Select(item => KeyValuePair.Create(item.Key, (Literal)item.Properties))])).ToString();

    // A key consists of the year and a number within that year. Consecutive cards cycle through the years.
    private static string KeyOf(int card) => string.Create(CultureInfo.InvariantCulture, $"{FirstYear + (card % Years)}-{card / Years:d6}");

    private static Card CardOf(int card)
    {
        // A deterministic pseudo-random value gives varied texts that are the same in each run.
        uint random = unchecked((uint)card * 2654435761u) >> 8;
        return new($"{Pick(Adjectives)} {Pick(Subjects)} {Pick(Scenes)}, no. {random % 100_000}", $"box {card % 977}, {Pick(Subjects)}");

        string Pick(string[] words)
        {
            string word = words[random % words.Length];
            random = unchecked((random * 1103515245u) + 12345u) >> 1;
            return word;
        }
    }

    public const string Name = "archive";
    public const int Year = 1905;
    private const int FirstYear = 1900;
    private const int Years = 100;
    private const int EditedMax = 20;
    private const int BatchCards = 4096;
    private const int PendingBatchesMax = 3;

    private static readonly string[] Adjectives = "blurred,coloured,damaged,early,faded,framed,large,printed,signed,small,torn,unsigned".Split(',');

    private static readonly string[] Subjects =
        "bridge,families,fishing boats,harbour,market,mill,orchard,portrait,procession,railway station,school,street,wedding,workshop".Split(',');

    private static readonly string[] Scenes =
    [
        "after the flood", "at night", "before the fire", "by the river", "from the air", "from the east",
        "from the tower", "in the rain", "in the snow", "in the old town", "on a holiday", "with a crowd",
    ];
}

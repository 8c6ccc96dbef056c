using Hhs.Actors.Collections;

namespace Hhs.Hosting.Tests.Feed;

/// <summary>An app's copy of a family, built from its feed. It checks the feed's promises at every batch.</summary>
internal sealed class FeedCopy<T> where T : notnull
{
    public delegate IAsyncEnumerable<FeedBatch<T>> Source(IReadOnlyDictionary<string, string> cursors, CancellationToken cancel);

    public Dictionary<string, string> Cursors { get; } = [];

    public Dictionary<(string Name, string Key), T> Items { get; } = [];

    public List<FeedBatch<T>> Batches { get; } = [];

    public List<Change<T>> Changes { get; } = [];

    /// <summary>Starts the feed at the saved cursors, and stops after the batch with which the condition holds.</summary>
    public async Task ReadAsync(Source feed, Func<bool> until)
    {
        using var hang = new CancellationTokenSource(Hang.Wait);
        await foreach (var batch in feed(Cursors, hang.Token))
        {
            Apply(batch);
            if (until()) return;
        }
        Assert.Fail("the feed has ended");
    }

    /// <summary>Reads until the copy has an item, which a test writes last.</summary>
    public Task ReadAsync(Source feed, T last) => ReadAsync(feed, () => Items.ContainsValue(last));

    /// <summary>Reads until the condition holds, and starts the feed again after every batch.</summary>
    public async Task ReadWithRestartsAsync(Source feed, Func<bool> until)
    {
        while (!until()) await ReadAsync(feed, () => true);
    }

    private void Apply(FeedBatch<T> batch)
    {
        Assert.Equal(Cursors.GetValueOrDefault(batch.Name, ""), batch.From);
        Assert.NotEqual(batch.From, batch.To);
        Assert.InRange(batch.To.Length, 0, 200);
        Assert.InRange(batch.Changes.Count, 0, 500);
        foreach (var item in Items.Keys.Where(item => batch.IsReset && item.Name == batch.Name).ToList()) Items.Remove(item);
        foreach (var change in batch.Changes)
        {
            Assert.Equal(batch.Name, change.Name);
            Assert.Equal(change.IsAdded, !Items.Remove((change.Name, change.Key), out var previous));
            Assert.Equal(previous, change.Before);
            if (!change.IsRemoved) Items.Add((change.Name, change.Key), change.After!);
        }
        Cursors[batch.Name] = batch.To;
        Batches.Add(batch);
        Changes.AddRange(batch.Changes);
    }
}

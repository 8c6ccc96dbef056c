using Hhs.Actors.Journal;
using Hhs.Replicas;

namespace Hhs.Peer.Tests.Groups;

/// <summary>The pace of the scrubs that groups ask for. Each reading of the clock takes a second, and so does each scrub.</summary>
public sealed class StoreScrubberTests
{
    private readonly Queue<(TimeSpan Delay, Action Run)> _scheduled = [];
    private int _seconds;

    [Fact]
    public void Requests_share_a_scrub_and_the_next_one_leaves_most_of_the_time_to_other_writes()
    {
        var scrubber = Create(new MemoryJournal());
        Task[] first = [scrubber.ScrubAsync(), scrubber.ScrubAsync()];
        Assert.Equal(TimeSpan.Zero, RunOnly());
        Assert.All(first, request => Assert.True(request.IsCompletedSuccessfully));

        var later = scrubber.ScrubAsync();

        Assert.False(later.IsCompleted);
        Assert.InRange(RunOnly().TotalSeconds, 8, 20);
        Assert.True(later.IsCompletedSuccessfully);
    }

    [Fact]
    public void Only_an_unfinished_request_is_resumed()
    {
        var journal = new MemoryJournal();
        _ = Create(journal).ScrubAsync();
        _scheduled.Clear();

        Create(journal).Resume();
        RunOnly();
        Create(journal).Resume();

        Assert.Empty(_scheduled);
    }

    private StoreScrubber Create(IJournal journal) =>
        new(journal, () => TimeSpan.FromSeconds(_seconds++), (delay, run) => _scheduled.Enqueue((delay, run)));

    private TimeSpan RunOnly()
    {
        Assert.Single(_scheduled);
        var (delay, run) = _scheduled.Dequeue();
        run();
        return delay;
    }
}

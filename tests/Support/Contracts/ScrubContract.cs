using System.Text;
using Hhs.Actors.Journal;
using Hhs.Replicas;
using static Hhs.Tests.Contracts.SampleLog;

namespace Hhs.Tests.Contracts;

/// <summary>The guarantees of a database store that can be scrubbed.</summary>
public abstract class ScrubContract
{
    protected const string Secret = "Acme Tiling Ltd";

    private protected StoreTraces Traces { get; } = new(Secret);

    protected abstract IJournal Open();

    /// <summary>Searches the store with <see cref="Traces"/>.</summary>
    protected abstract string[] Search();

    [Fact]
    public void A_dropped_object_and_a_removed_setting_leave_no_trace_and_other_data_stays()
    {
        using var journal = Open();
        var kept = Chain(20, "kept");
        journal.Append(ObjectId(1), [.. kept[..10]]);
        journal.Append(ObjectId(2), [.. Chain(50, Secret)]);
        journal.PutSetting($"name/{Secret}", Encoding.UTF8.GetBytes(Secret));
        Assert.NotEmpty(Search());

        journal.Drop(ObjectId(2));
        journal.PutSetting($"name/{Secret}", null);
        Assert.NotEmpty(Search());
        Assert.Null(((IDatabaseJournal)journal).Scrub());
        Assert.Empty(Search());

        journal.Append(ObjectId(1), [.. kept[10..]]);
        Assert.Equal(kept.Select(entry => entry.Entry), journal.Names(ObjectId(1)));
    }
}

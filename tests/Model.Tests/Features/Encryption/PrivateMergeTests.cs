using System.Text;
using Hhs.Model.Dag;
using Hhs.Model.Hashing;
using Hhs.Model.Json;
using Hhs.Model.Types.Sealed;
using Hhs.Model.Types.Text;

namespace Hhs.Model.Tests.Types.Sealed;

/// <summary>A member writes many branches, and merges them with entries that have no readable content.</summary>
public sealed class PrivateMergeTests
{
    private const int Branches = 120;
    private readonly Member _eve = Member.Begin("laptop", Member.SecretOf("eve")).First;
    private readonly Literal.Map _insert;
    private readonly ContentHash[] _branches;

    public PrivateMergeTests()
    {
        _insert = TextPayloads.Insert(((ReplicatedText)_eve.Contents.Object!).View(_eve.Contents.At(_eve.Replica.Log.FrontierVersion)), 0, "x");
        var root = _eve.Replica.Log.Frontier;
        _branches = [.. Enumerable.Range(0, Branches).Select(_ => Write(root))];
    }

    [Fact]
    public void Merges_keep_heads_only_in_proportion_to_the_log_and_still_show_all_branches()
    {
        ContentHash merge = _branches[0];
        foreach (var branch in _branches[1..]) merge = Merge(merge, branch);
        _eve.Contents.CatchUp();

        var heads = new InnerHeads(_eve.Replica.Log, _eve.Contents.Log);
        for (int entry = 0; entry < _eve.Replica.Log.Count; entry++) heads.Update(entry);

        // All lists together have half the square of the branches.
        Assert.InRange(heads.KeptLength, 1, 16 * _eve.Replica.Log.Count);
        for (int merged = 2; merged <= Branches; merged++) Assert.Equal(merged, heads.Of([_eve.Replica.Log.Count - 1 - Branches + merged]).Length);
        Assert.Equal(new string('x', Branches), _eve.Text);
    }

    [Fact]
    public void Writes_that_all_inherit_the_same_heads_wait_beyond_the_budget_and_the_object_stays_usable()
    {
        var merge = Position.Of([Merge(_branches)]);
        for (int i = 0; i < 60; i++) Write(merge);

        int shown = _eve.Text.Length;
        Assert.InRange(_eve.Contents.Waiting, 1, 59);
        Assert.Equal(_eve.Id, _eve.Contents.BudgetExceededBy);
        Assert.Equal(Branches + 60 - _eve.Contents.Waiting, shown);
        Assert.Null(_eve.Say("!"));
        Assert.EndsWith("!", _eve.Text, StringComparison.Ordinal);
    }

    [Fact]
    public void Many_devices_together_have_a_budget_too()
    {
        var budget = new PredecessorBudget();

        int admitted = Enumerable.Range(0, 3000).Count(device => budget.TrySpend($"device {device}", predecessors: 2000, entries: 4000));

        Assert.Equal((4_000_000 + (16 * 4000)) / 2000, admitted);
    }

    private ContentHash Write(Position on) => Add(on, $$"""{"do":{{_insert}}}""");

    private ContentHash Merge(params ContentHash[] heads) => Add(Position.Of([.. heads]), "{}");

    private ContentHash Add(Position on, string content)
    {
        Assert.Null(_eve.Forge(on, _eve.Content(Encoding.UTF8.GetBytes(content))));
        return _eve.Replica.Log.HashOf(_eve.Replica.Log.Count - 1);
    }
}

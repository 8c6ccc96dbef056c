using Hhs.Groups.Tests.Texts;
using Hhs.Model;
using Hhs.Model.Hashing;
using Hhs.Model.Json;
using Hhs.Model.Tests;

namespace Hhs.Groups.Tests.Items;

/// <summary>A member builds a large state, and then repeats short writes. Only the steps that they pay may cost much.</summary>
public sealed class HostileCostTests
{
    [Fact]
    public void A_short_write_costs_little_beside_many_items_a_long_history_and_a_text_of_many_runs()
    {
        Literal.Map[] operations =
        [
            Minutes.Set("place", "k").With("was", Literal.Map.Of(("place", "i"))),
            Minutes.Set("place", "k").With("was", Literal.Map.Of(("place", "j"))),
            GroupPayloads.Increment(Minutes.Key, Literal.Map.Of(("amount", 0.5))),
            GroupPayloads.EraseHistory(Minutes.Key),
            GroupPayloads.Delete(Minutes.Key),
        ];

        // All empty maps are one instance, and hidden maps begin there too. They must not inherit an index of its items.
        ItemMap.Empty.IndexOn("place");
        ItemMap.Empty.LastOrderIn("place");
        var (small, large) = (StateOf(size: 2), StateOf(size: 5_000));

        // The trees are deeper, but a copy of the runs alone would take 120,000 bytes.
        Assert.All(operations, operation => Assert.InRange(CostOf(large, operation), 0, CostOf(small, operation) + 40_000));
    }

    [Fact]
    public void Edits_of_a_text_stop_when_the_steps_run_out()
    {
        var items = StateOf(size: 2_000);
        Literal.Map[] edits = [.. Enumerable.Range(0, 1_000).Select(i => Minutes.Payload(900_000 + i, [new(0, "b")]))];

        Assert.InRange(CostOf(items, edits), 0, 1.5 * CostOf(items, edits[..400]));
    }

    [Fact]
    public void A_member_cannot_have_an_index_built_again_by_refused_or_unsealed_writes()
    {
        var (items, member) = (StateOf(size: 5_000), Owner with { Right = "write" });
        Literal.Map[] writes =
        [
            Minutes.Transact(Minutes.Set("place", "k")),
            Minutes.Transact(Minutes.Set("place", "z")),
            Minutes.Transact(Minutes.Set("place", "z")).With("onConflict", "review"),
            Minutes.Transact(GroupPayloads.Delete("1"), Minutes.Set("place", "z")),
            GroupPayloads.Rules(Rules.Replace("where('place'", "where('amount'", StringComparison.Ordinal)),
        ];
        long first = Allocations.Of(() => Replay());

        // Unsealed writes are judged again on the final items after each seal, and their results are dropped.
        Assert.Equal([true, false, false, false, false], Replay());
        Assert.InRange(Allocations.Of(() => Replay()), 0, first / 4);

        List<bool> Replay()
        {
            var (shown, areLive) = (items, new List<bool>());
            foreach (var write in writes)
            {
                (var verdict, shown) = shown.Judge(write, member);
                areLive.Add(verdict.IsLive);
            }
            return areLive;
        }
    }

    // The first verdict also builds the index.
    private static long CostOf(GroupItems items, params Literal.Map[] operations)
    {
        var transaction = Minutes.Transact(operations);
        items.Judge(transaction, Owner);
        return Allocations.Of(() => items.Judge(transaction, Owner));
    }

    private static GroupItems StateOf(int size)
    {
        var item = Literal.Map.Of(("amount", 1), ("place", "i"), (Minutes.Field, new string('a', size)));
        var items = Enumerable.Range(0, size).Aggregate(ItemMap.Empty, (all, i) => all.With($"{i}", Literal.Map.Of(("place", "z"))));
        var history = Enumerable.Range(0, size).Aggregate(KeptHistory.None, (all, _) => all.With(HistoryEntry.Of(HistoryEntry.Edit, Owner, item)));
        items = items.With(Minutes.Key, item).WithHidden(HiddenMaps.History, Minutes.Key, history);
        items = ItemRuns.Store(items, Minutes.Key, Minutes.Field, [.. Enumerable.Range(1, size).Select(i => new TextRun(2 * i, 1))]);
        return GroupItems.Of(RuleBook.TryRead(Rules, out _)!, [(Minutes.Map, items)]);
    }

    private static RuleAuthor Owner => new($"{default(ContentHash)}", "own", []) { Now = 0 };

    private const string Rules = """
        { "maps": { "Agenda": { "fields": { "amount": "decimal(2)", "place": "order", "notes": "text" }, "history": true, "edit": {}, "remove": {},
          "check": { "A place has one item.": "size(new.Agenda.where('place', after.place)) == 1" } } } }
        """;
}

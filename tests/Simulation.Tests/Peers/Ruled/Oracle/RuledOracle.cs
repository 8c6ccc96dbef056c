using Hhs.Model.Tests.Types.Sealed;

namespace Hhs.Simulation.Tests.Peers.Ruled;

/// <summary>Settles a version of the town without the product's order, rights or judge, and checks the apps' promises after each entry.</summary>
internal sealed class RuledOracle(Town town)
{
    private readonly Dictionary<string, PrivateOracle.View> _rights = [];
    // Most versions begin with the same entries, so each step from a state is computed once.
    private readonly Step _start = new("", TownState.Empty);

    /// <summary>The outcome of a version.</summary>
    /// <param name="Writes">The transactions, resolutions and amendments in their order, with their verdicts.</param>
    /// <param name="State">The state after them.</param>
    /// <param name="Seals">The seals that count.</param>
    public sealed record Outcome(List<(TownEntry Entry, string Verdict)> Writes, TownState State, List<TownEntry> Seals)
    {
        /// <summary>The seals that count, and that no other such seal is concurrent with. Their history is final.</summary>
        public TownEntry[] Undisputed { get; } = [.. Seals.Where(seal => !Seals.Exists(seal.IsConcurrentWith))];
    }

    public Outcome Settle(HashSet<TownEntry> version)
    {
        var (seals, step) = (town.Seals.SealsIn(version), _start);
        List<(TownEntry, string)> writes = [];
        HashSet<TownEntry> covered = [];
        foreach (var upTo in seals.Select(seal => seal.History).Append(version))
        {
            HashSet<TownEntry> added = [.. upTo.Where(covered.Add)];
            var rights = RightsFrom(covered);
            foreach (var entry in SealOracle.Sort(added).Where(entry => entry.IsWrite))
            {
                step = Next(step, entry, rights);
                writes.Add((entry, step.Verdict));
            }
        }
        return new(writes, step.After, seals);
    }

    private Step Next(Step last, TownEntry entry, PrivateOracle.View rights)
    {
        if (last.Next.TryGetValue((entry, rights), out var known)) return known;
        string person = town.PersonOf(entry.Author);
        var author = new TownAuthor(person, rights.OfAuthor(entry.Number), string.Join(' ', rights.LinksOf(person, entry.Number)));
        var (verdict, after) = TownJudge.Judge(entry, author, last.After);
        if (verdict == TownJudge.Live && TownInvariants.BrokenBy(author, last.After, after) is { } broken) town.Fail("invariant", $"{entry}: {broken}");
        return last.Next[(entry, rights)] = new(verdict, after);
    }

    // Only a revocation changes the right at an entry that it does not precede. So versions with the same revocations share one view,
    // which also has the other changes of members. The oracle of rights ignores those unless they are in the history of the entry that it is asked about.
    private PrivateOracle.View RightsFrom(HashSet<TownEntry> version)
    {
        int[] revocations = [.. version.Where(entry => entry.Action is null).Select(entry => entry.Number).Order()];
        string name = $"{town.Entries.Grants.Count}: {string.Join(' ', revocations)}";
        return _rights.TryGetValue(name, out var known) ? known : _rights[name] = town.Entries.Rights.From([.. town.Entries.Grants, .. revocations]);
    }

    private sealed record Step(string Verdict, TownState After)
    {
        public Dictionary<(TownEntry, PrivateOracle.View), Step> Next { get; } = [];
    }
}

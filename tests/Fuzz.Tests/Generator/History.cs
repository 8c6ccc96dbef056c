using Hhs.Model;
using Hhs.Model.Dag;
using Hhs.Model.Hashing;
using Hhs.Model.Json;
using Hhs.Model.Types;

namespace Hhs.Fuzz.Tests.Generator;

/// <summary>The entries that a list of steps has written to one object. A subclass has the promises of one kind of object.</summary>
internal abstract class History
{
    private readonly Dictionary<int, int[]> _headsByStep = new() { [0] = [0] };
    private readonly Dictionary<int, Range> _entriesByStep = new() { [0] = 0..1 };

    protected History(Literal.Map create, History? permissions = null)
    {
        Accepted = [Entry.Make(create, Position.Empty)];
        Permissions = permissions;
        Source = new(Accepted[0], Cast.Ann.Device, permissions?.Source);
    }

    /// <summary>The device that gets each entry as soon as it is written.</summary>
    public Device Source { get; }

    /// <summary>The history of the object that holds this object's permissions, if there is one.</summary>
    public History? Permissions { get; }

    public DagLog Log => Source.Log;

    /// <summary>The valid entries, in the order of <see cref="Log"/>.</summary>
    public List<Entry> Accepted { get; }

    public List<Entry> Refused { get; } = [];

    /// <summary>The steps that have written a valid entry. Step 0 is the object's creation.</summary>
    public List<int> EffectiveSteps { get; } = [0];

    /// <summary>The honest owner removes every hostile user.</summary>
    public abstract void RemoveHostileUsers();

    /// <summary>Checks the promises that hold after the removal, whatever the removed users have back-dated since.</summary>
    public abstract void CheckAfterRemoval();

    public virtual void Play(Step step)
    {
        var on = Log.PositionOf(VersionAfter(step.After));
        if (step.Copies > 1 && on.Count > UnmergedHeadsMax) on = Merge(step.Forger!, on);
        int first = Log.Count;
        for (int copy = 0; copy < step.Copies; copy++)
        {
            step.Write(this, on, new((step.Number << 16) + copy));
            if (Log.Count <= first + copy) break;
            if (step.IsChain) on = [Accepted[^1].Hash];
        }
        _entriesByStep[step.Number] = first..Log.Count;
        _headsByStep[step.Number] = [.. VersionOf(on).Tips, .. Enumerable.Range(first, Log.Count - first)];
        if (Log.Count > first) EffectiveSteps.Add(step.Number);
    }

    public DagVersion VersionAfter(int[]? steps) =>
        steps is null ? Log.FrontierVersion : Log.MinimalVersionOf(steps.SelectMany(step => _headsByStep[step]));

    public DagVersion VersionOf(Position heads) =>
        Log.TryVersion(heads, out var version) ? version : throw new ArgumentException("unknown heads", nameof(heads));

    public IEnumerable<Entry> EntriesIn(DagVersion version) => Log.EntriesIn(version).Order().Select(entry => Accepted[entry]);

    public ContentHash[] EntriesOf(int step) => [.. Accepted[_entriesByStep[step]].Select(entry => entry.Hash)];

    /// <summary>Adds an entry to the history, and returns true if it is valid.</summary>
    public bool Offer(Literal payload, Position on)
    {
        if (on.Count > Limits.PrevEntryHashesMax) return false;
        var entry = Entry.Make(payload, on);
        var verdict = Source.Receive(entry);
        if (verdict is Judgement.Admitted) Accepted.Add(entry);
        if (verdict is Judgement.Refused) Refused.Add(entry);
        return Log.Contains(entry.Hash);
    }

    /// <summary>Joins many heads in one entry if the type allows that, so that the entries on top of them stay small.</summary>
    protected virtual Position Merge(MemberSecret author, Position heads) => heads;

    private const int UnmergedHeadsMax = 8;
}

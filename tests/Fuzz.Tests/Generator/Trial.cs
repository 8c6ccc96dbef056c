namespace Hhs.Fuzz.Tests.Generator;

/// <summary>Generates the history of one seed, and checks the laws on it. Start reading the generator here.</summary>
/// <remarks>
/// The seed chooses a kind of object, for which <see cref="Planner"/> draws steps. Playing them checks the progress and the secrecy.
/// <see cref="OrderLaw"/> then replays the entries. For some seeds, <see cref="WorkLaw"/> enlarges the history, and all is checked again.
/// For the other seeds, <see cref="SnapshotLaw"/> continues a private history.
/// </remarks>
internal sealed class Trial
{
    private readonly int _seed;
    private readonly Dice _dice;
    private readonly IStepSource _source;
    private IReadOnlyList<Step> _steps = [];
    private Action<IReadOnlyList<Step>> _lastCheck;

    public Trial(int seed)
    {
        (_seed, _dice, _lastCheck) = (seed, new(seed), CheckPromises);
        _source = (seed % 10) switch
        {
            < 4 => new PrivateSteps(_dice, isOwnerHonest: true),
            4 => new MembershipSteps(_dice),
            < 8 => new PrivateSteps(_dice, isOwnerHonest: false),
            8 => new SpaceSteps(_dice),
            _ => _dice.OneIn(2) ? new CapabilitySteps(_dice) : new GuardedSteps(_dice),
        };
    }

    /// <summary>Returns the first violation, or null if all laws hold.</summary>
    public Violation? Run() => Violation.Of(() =>
    {
        // Quadratic work with cheap steps shows only in long bursts. Those are slow, so most seeds have short ones.
        var planner = new Planner(_source, _dice, hasLongBursts: _seed % 8 == 0);
        _steps = planner.Steps;
        planner.Draw();
        OrderLaw.Check(planner.History, _seed);
        if (_seed % 3 == 0) Enlarge(planner.History);
        else CheckSnapshots(planner.History);
    });

    /// <summary>Leaves out each step that the violation does not need.</summary>
    public Violation Shorten(Violation violation)
    {
        var longer = _steps;
        foreach (var step in longer.Where(step => step is { IsRequired: false, Copies: > 0 }).Reverse())
        {
            Step[] fewer = [.. _steps.Select(other => other.Number == step.Number ? other with { Copies = 0 } : other)];
            if (Violation.Of(() => _lastCheck(fewer)) is { } found && found.IsLike(violation)) (_steps, violation) = (fewer, found);
        }
        return _steps == longer ? violation : Shorten(violation);
    }

    public void Print(TextWriter output)
    {
        output.WriteLine($"0: {_source}");
        Dictionary<int, HashSet<int>> ancestors = new() { [0] = [] };
        HashSet<int> shown = [0];
        foreach (var step in _steps)
        {
            int[] after = step.After ?? [.. ancestors.Keys];
            var all = ancestors[step.Number] = [.. after.SelectMany(other => ancestors[other]).Concat(after).Intersect(shown)];
            if (step.Copies == 0) continue;
            shown.Add(step.Number);
            output.WriteLine(step with { After = [.. all.Except(all.SelectMany(other => ancestors[other])).Order()] });
        }
    }

    private void Enlarge(History history)
    {
        var law = new WorkLaw(Play, _steps, history, _dice);
        _lastCheck = steps => law.Check(steps);
        _steps = law.Check(_steps, onGrowth: larger => _steps = larger);
        _lastCheck = CheckPromises;
        CheckPromises(_steps);
    }

    private void CheckSnapshots(History history)
    {
        _lastCheck = steps => SnapshotLaw.Check(Play(steps), new(~_seed));
        SnapshotLaw.Check(history, new(~_seed));
    }

    private void CheckPromises(IReadOnlyList<Step> steps) => OrderLaw.Check(Play(steps), _seed);

    private History Play(IEnumerable<Step> steps)
    {
        var history = _source.NewHistory();
        foreach (var step in steps) history.Play(step);
        return history;
    }
}

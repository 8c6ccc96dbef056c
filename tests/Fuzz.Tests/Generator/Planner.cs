namespace Hhs.Fuzz.Tests.Generator;

/// <summary>Draws a history: admissions, any steps on any versions, the removal of the hostile users, and their back-dated entries.</summary>
/// <remarks>Each step is played at once, so that the next one can prefer authors who have rights.</remarks>
internal sealed class Planner(IStepSource source, Dice dice, bool hasLongBursts = false)
{
    private readonly int _latestPercent = dice.Pick(0, 10, 30, 70);
    private readonly int _earlyPercent = dice.Pick(0, 50, 90);
    private int _admissions;

    public History History { get; } = source.NewHistory();

    /// <summary>The steps so far. After a violation, the last one has caused it.</summary>
    public List<Step> Steps { get; } = [];

    public void Draw()
    {
        bool areAdmissionsConcurrent = !source.IsOwnerHonest && dice.OneIn(2);
        foreach (var step in source.DrawAdmissions(History)) Add(step with { After = areAdmissionsConcurrent ? [0] : null });
        _admissions = History.EffectiveSteps.Count;

        int honestPercent = source.IsOwnerHonest ? dice.Pick(5, 20, 40) : 2;
        for (int left = source.IsOwnerHonest ? dice.Pick(12, 25, 50) : dice.Pick(25, 80); left > 0; left--)
        {
            if (dice.Next(100) < honestPercent) Add(source.DrawHonest(History) with { After = DrawVersion(History.EffectiveSteps) });
            else AddHostile(History.EffectiveSteps, copies: 1);
        }
        if (source.IsOwnerHonest) DrawEnding();
    }

    private void DrawEnding()
    {
        List<int> old = [.. History.EffectiveSteps];
        Add(new("Ann removes the hostile users", (history, _, _) => history.RemoveHostileUsers()) { IsRequired = true });
        int burst = hasLongBursts ? 200 : 40;
        for (int left = 10; left > 0; left--)
        {
            AddHostile(old, copies: dice.OneIn(10) ? burst : 1);
            if (History.EffectiveSteps[^1] == Steps.Count && !Steps[^1].IsRequired) old.Add(Steps.Count);
        }
        Add(new("the honest users go on", (history, _, _) => history.CheckAfterRemoval()) { IsRequired = true });
    }

    private void AddHostile(List<int> bases, int copies)
    {
        for (int attempt = 0; attempt < 5; attempt++)
        {
            int[] after = DrawVersion(bases);
            if (source.DrawHostile(History, History.VersionAfter(after)) is not { } step) continue;
            Add(step with { After = after, Copies = step.Forger is null ? 1 : copies, IsChain = dice.OneIn(2) });
            return;
        }
    }

    private int[] DrawVersion(List<int> steps)
    {
        if (dice.Next(100) < _latestPercent) return [.. steps];
        int count = dice.Next(100) < _earlyPercent ? _admissions : steps.Count;
        return [.. dice.Shuffled(steps[..count]).Take(dice.Pick(1, 1, 2, 4)).Order()];
    }

    private void Add(Step step)
    {
        Steps.Add(step with { Number = Steps.Count + 1 });
        History.Play(Steps[^1]);
    }
}

using Hhs.Model.Hashing;
using Hhs.Model.Json;

namespace Hhs.Fuzz.Tests.Generator;

/// <summary>The epoch that a forged entry names. That epoch need not be in the entry's history, or exist at all.</summary>
/// <param name="Text">The choice in a printed history.</param>
/// <param name="Find">Gets the history and the epoch that the entry itself would make, and returns the chosen name.</param>
internal sealed record EpochChoice(string Text, Func<PrivateHistory, ContentHash, ContentHash> Find)
{
    public static readonly EpochChoice Own = new("its own epoch", (_, own) => own);

    public static EpochChoice Draw(Situation now)
    {
        int step = now.Dice.Pick(now.History.EffectiveSteps);
        return now.Dice.Next(6) switch
        {
            0 => Own,
            1 => new("a missing epoch", (_, _) => ContentHash.Of([])),
            2 => new($"the newest epoch at step {step}", (history, _) => NewestUpTo(history, history.VersionAfter([step]).Tips[^1])),
            _ => new("the newest epoch", (history, _) => NewestUpTo(history, history.Log.Count - 1)),
        };
    }

    public override string ToString() => Text;

    private static ContentHash NewestUpTo(PrivateHistory history, int entry)
    {
        while (((Literal.Map)history.Accepted[entry].Payload)["keys"] is not Literal.Map keys || !keys.Has("carries")) entry--;
        return history.Outer.EntryAt(entry).Keys!.Epoch;
    }
}

namespace Hhs.Actors.Objects;

/// <summary>Reasons why a part does not come, for whoever waits for it.</summary>
internal sealed partial class PartActor
{
    /// <summary>Why is the part not here? Answered by <see cref="Trouble"/>, whatever the phase.</summary>
    internal sealed record GetTrouble
    {
        public static readonly GetTrouble Instance = new();
    }

    /// <summary>Reason why the part is not here, or not as it was asked for.</summary>
    /// <param name="IsFound">Whether a peer has the object.</param>
    /// <param name="Why">The reason, for a person.</param>
    /// <param name="IsDoubted">Whether somebody can show it who is not believed.</param>
    internal sealed record Trouble(bool IsFound, string Why, bool IsDoubted = false);

    private Trouble WhyNot
    {
        get
        {
            if (_part.Create is null) return new(false, "no connected peer has the object");
            if (_machine.Sync.Doubted is { Count: > 0 } doubted)
            {
                string problem = $"{string.Join(" and ", doubted.Take(DoubtedShown))} can send a snapshot, but is not trusted here";
                return new(true, $"{problem}: name a key that you trust (--trust {doubted[0]}), or get a full copy", IsDoubted: true);
            }
            if (_machine.Sync.Peers > 0) return new(true, "no connected peer has sent a signed snapshot of the object yet");
            return new(true, "no connected peer supports partial sync: earlier releases and the TypeScript version do not. Get a full copy");
        }
    }

    private const int DoubtedShown = 3;
}

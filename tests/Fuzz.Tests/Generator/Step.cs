using Hhs.Model;
using Hhs.Model.Dag;

namespace Hhs.Fuzz.Tests.Generator;

/// <summary>A recipe for an entry or a command. It names no hashes, so it still applies when other steps are repeated or left out.</summary>
/// <param name="Text">The step's line in a printed history.</param>
/// <param name="Write">Writes on the given heads. Each copy of a repeated step gets other dice.</param>
internal sealed record Step(string Text, Action<History, Position, Dice> Write)
{
    public int Number { get; init; }

    /// <summary>The steps that this one is based on, or null for all earlier steps.</summary>
    public int[]? After { get; init; }

    /// <summary>The key that signs a forged entry, or null for a real command. Only forged entries are repeated.</summary>
    public MemberSecret? Forger { get; init; }

    /// <summary>True if a law depends on this step, so that a shortened history must keep it.</summary>
    public bool IsRequired { get; init; }

    public int Copies { get; init; } = 1;

    /// <summary>True if each copy is based on the previous one. Otherwise the copies are siblings.</summary>
    public bool IsChain { get; init; }

    public static Step Of<T>(string text, Action<T, Position, Dice> write) where T : History =>
        new(text, (history, on, dice) => write((T)history, on, dice));

    public override string ToString()
    {
        string after = After is null ? "all" : string.Join(',', After);
        string shape = IsChain ? "in a chain" : "as siblings";
        string copies = Copies > 1 ? $", {Copies} times {shape}" : "";
        return $"{Number} on {after}: {Text}{copies}";
    }
}

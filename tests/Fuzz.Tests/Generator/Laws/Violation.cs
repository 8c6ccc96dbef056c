namespace Hhs.Fuzz.Tests.Generator;

/// <summary>A history has broken a law. In the message, the text after a second colon has the details of this case.</summary>
internal sealed class Violation(Law law, string detail, Exception? cause = null) : Exception($"{law}: {detail}", cause)
{
    public static void Require(bool holds, Law law, string otherwise)
    {
        if (!holds) throw new Violation(law, otherwise);
    }

    /// <summary>Runs a check, and returns its violation or null. Any other exception counts as a crash.</summary>
    public static Violation? Of(Action check)
    {
        try
        {
            check();
            return null;
        }
        catch (Exception failure)
        {
            return failure as Violation ?? new(Law.Crash, $"{failure.GetType().Name}: {failure.Message}", failure);
        }
    }

    public bool IsLike(Violation other) => Message.Split(':').Take(2).SequenceEqual(other.Message.Split(':').Take(2));
}

namespace Hhs.Model.Types;

/// <summary>The result of validating an operation at a version.</summary>
public abstract record Verdict
{
    private Verdict() { }   // The constructor is private, so that the nested records are the only cases.

    /// <summary>The operation is valid at that version.</summary>
    public static readonly Verdict Valid = new ValidVerdict();

    /// <summary>The operation is permanently invalid at that version.</summary>
    public sealed record Refused(Reject Why) : Verdict;

    /// <summary>The operation cannot be validated until more entries of this object or another object arrive. The sender is not at fault.</summary>
    public sealed record Waiting(Dependency On) : Verdict;

    /// <summary>Converts a refusal to a <see cref="Refused"/> verdict.</summary>
    public static implicit operator Verdict(Reject why) => new Refused(why);

    private sealed record ValidVerdict : Verdict;
}

namespace Hhs.EntityFrameworkCore;

/// <summary>The meaning of an error for a device's write.</summary>
/// <param name="Kind">Decides whether the write is repeated, waits or is refused.</param>
/// <param name="Reason">The default reason for the user. A race has one if it becomes a refusal when it happens at each attempt.</param>
internal readonly record struct WriteFailure(FailureKind Kind, string? Reason = null)
{
    /// <summary>The code of the reason. It is null if the reason is the app's own.</summary>
    public string? Code { get; init; }
}

/// <summary>The kinds of errors. Each kind except an outage can become a refusal by <see cref="WaitingWrites"/>.</summary>
internal enum FailureKind
{
    /// <summary>The row or its values have caused the error.</summary>
    Refusal,

    /// <summary>The transaction has lost against a concurrent one, so it is repeated at once.</summary>
    Race,

    /// <summary>The database is down or full, or lacks a migration or a grant. The write waits for any time, and <c>Explain</c> is not asked.</summary>
    Outage,

    /// <summary>A timeout or a lost connection, which a single write can cause too. The write waits, and <c>Explain</c> is not asked.</summary>
    Temporary,

    /// <summary>The write waits, unless the error comes from saving and <c>Explain</c> has a reason.</summary>
    Unknown,
}

/// <summary>How far an attempt to apply a write has come.</summary>
internal enum WriteStage
{
    /// <summary>Only the package's own tables are used, so the write's values cannot cause an error.</summary>
    Preparing,

    Writing,

    Committing,
}

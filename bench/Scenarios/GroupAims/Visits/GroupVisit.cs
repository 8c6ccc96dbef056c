namespace Hhs.Bench.GroupAims;

/// <summary>The result and the costs of one start of an app, or one visit of a page.</summary>
/// <param name="Screen">The data that the device has shown.</param>
/// <param name="Person">The id of the device's user.</param>
/// <param name="Steps">The time of each call, as text.</param>
internal sealed record GroupVisit(GroupScreen Screen, string Person, string Steps)
{
    /// <summary>The processor time until the first screen and a first write are done.</summary>
    public double Seconds { get; init; }

    /// <summary>The processor time until the background work has ended too.</summary>
    public double SecondsUntilIdle { get; init; }
}

/// <summary>A summary of the first screen. <c>Final</c> and <c>Refused</c> count the newest posts that are final, and that the user may not change.</summary>
internal sealed record GroupScreen(
    string Newest, int Posts, int Members = 0, int People = 0, int LostLoans = 0, int Final = 0, int Refused = 0, bool IsSealer = false)
{
    public const int PageSize = 10;
}

internal enum VisitKind
{
    /// <summary>A new device joins by an invitation.</summary>
    Join,

    /// <summary>The device starts from its store.</summary>
    Next,
}

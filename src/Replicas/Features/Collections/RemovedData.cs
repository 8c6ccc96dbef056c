using Hhs.Actors.Node;

namespace Hhs.Replicas;

/// <summary>The errors of a stream whose data has left the device. A live list must then remove the rows that it still has.</summary>
internal static class RemovedData
{
    public static readonly Reject Closed = new(RejectCode.Declined, "the collection is no longer on this device: open its name again");

    /// <summary>Unlike <see cref="Closed"/>, it follows no change that has removed the items.</summary>
    public static readonly Reject ByOtherTab = new(RejectCode.Declined, "the collection has left this device while another tab had the store");

    /// <summary>A collection of the server fails to open only if the device has no copy of it.</summary>
    public static Reject CannotOpen(string name, string why) => new(RejectCode.Declined, $"'{name}{CannotOpenMark}{why}");

    public static bool IsCauseOf(Exception failure) => failure switch
    {
        StoreErasedException => true,
        HhsException { Why: var why } => why == Closed || why == ByOtherTab || why.Detail.Contains(CannotOpenMark, StringComparison.Ordinal),
        _ => false,
    };

    private const string CannotOpenMark = "' cannot be opened: ";
}

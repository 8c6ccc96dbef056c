using Hhs.Actors.Node;
using Hhs.Model;

namespace Hhs.Actors.Collections;

/// <summary>The errors of a stream whose data has left the device. A live list must then remove the rows that it still has.</summary>
internal static class RemovedData
{
    public static readonly Reject Closed = new(RejectCode.Declined, "the collection is no longer on this device: open its name again");

    /// <summary>Unlike <see cref="Closed"/>, it follows no change that has removed the items.</summary>
    public static readonly Reject ByOtherTab = new(RejectCode.Declined, "the collection has left this device while another tab had the store");

    public static bool IsCauseOf(Exception? failure) =>
        failure is StoreErasedException || (failure is HhsException { Why: var why } && (why == Closed || why == ByOtherTab));
}

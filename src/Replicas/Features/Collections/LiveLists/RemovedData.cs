using Hhs.Actors.Node;
using Hhs.Model;

namespace Hhs.Actors.Collections;

/// <summary>The errors of a stream whose data has left the device without a change that says so. A live list must then remove its rows.</summary>
internal static class RemovedData
{
    public static readonly Reject ByOtherTab = new(RejectCode.Declined, "the collection has left this device while another tab had the store");

    public static bool IsCauseOf(Exception failure) => failure is StoreErasedException || (failure as HhsException)?.Why == ByOtherTab;
}

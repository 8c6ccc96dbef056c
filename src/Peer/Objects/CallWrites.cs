using Hhs.Actors.Objects;
using Hhs.Model;

namespace Hhs.Peer.Objects;

/// <summary>Writes of one call, and their fate: the call is answered by these, whatever others write meanwhile.</summary>
/// <param name="outer">Those of the call that this one is a part of; null for none.</param>
internal sealed class CallWrites(CallWrites? outer)
{
    /// <summary>Whether the call has made an entry. Then it must not be done again.</summary>
    public bool HasWritten { get; private set; }

    /// <summary>Name and times of the page that has called; null for the peer's.</summary>
    public StampSettings? Stamps { get => field ?? outer?.Stamps; init; }

    /// <summary>Why the store refused an entry of the call; null as long as it has refused none.</summary>
    public Reject? NotStored { get; set; }

    /// <summary>Those of an asker that is a call; null for any other.</summary>
    public static CallWrites? Of(object? asker) => (asker as TaskCompletionSource<object>)?.Task.AsyncState as CallWrites;

    public void Wrote()
    {
        HasWritten = true;
        outer?.Wrote();
    }
}

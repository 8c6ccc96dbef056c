namespace Hhs.Protocols;

/// <summary>
/// Memory limit for downloaded entries that cannot be validated yet, shared by all objects of a node. It is thread-safe, because objects sync concurrently.
/// </summary>
internal sealed class WaitingEntriesBudget(long bytesMax)
{
    private long _deferredBytes, _heldBytes;

    /// <summary>Whether the buffered payloads that wait for their predecessors exceed the limit, summed over all objects.</summary>
    /// <remarks>While this is true, each object may buffer far fewer such payloads.</remarks>
    public bool IsHeldOverLimit => Interlocked.Read(ref _heldBytes) > bytesMax;

    public bool TryReserve(int bytes)
    {
        if (Interlocked.Add(ref _deferredBytes, bytes) <= bytesMax) return true;
        Free(bytes);
        return false;
    }

    public void Free(int bytes) => Interlocked.Add(ref _deferredBytes, -bytes);

    /// <summary>Adds bytes to the total of payloads that wait for predecessors. A negative number subtracts.</summary>
    public void AddHeldBytes(int bytes) => Interlocked.Add(ref _heldBytes, bytes);
}

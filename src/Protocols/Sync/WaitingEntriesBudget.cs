namespace Hhs.Protocols.Sync;

/// <summary>Memory budget for waiting entries, shared by all objects of a node. It is thread-safe, because objects sync concurrently.</summary>
internal sealed class WaitingEntriesBudget(long bytesMax)
{
    private long _deferredBytes, _heldBytes;

    /// <summary>Whether the payloads that wait for predecessors exceed the limit, in all objects together.</summary>
    /// <remarks>If so, each object buffers far fewer of them.</remarks>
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

namespace Hhs.Protocols.Sync;

/// <summary>Memory budget for waiting entries, shared by all objects of a node. It is thread-safe, because objects sync concurrently.</summary>
internal sealed class WaitingRoom(long bytesMax)
{
    private long _bytes, _ahead;

    /// <summary>Whether the payloads that wait for predecessors exceed the limit, in all objects together.</summary>
    /// <remarks>If so, each object buffers far fewer of them.</remarks>
    public bool IsCrowded => Interlocked.Read(ref _ahead) > bytesMax;

    public bool TryTake(int bytes)
    {
        if (Interlocked.Add(ref _bytes, bytes) <= bytesMax) return true;
        Free(bytes);
        return false;
    }

    public void Free(int bytes) => Interlocked.Add(ref _bytes, -bytes);

    /// <summary>Adds bytes to the total of payloads that wait for predecessors. A negative number subtracts.</summary>
    public void Hold(int bytes) => Interlocked.Add(ref _ahead, bytes);
}

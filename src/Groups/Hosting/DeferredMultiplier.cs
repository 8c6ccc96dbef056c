using Hhs.Replicas;

namespace Hhs.Groups;

/// <summary>Lets the pure replica use <see cref="BatchCrypto"/>: it starts the computation, and has the result when the replica asks again.</summary>
/// <param name="host">The group's object.</param>
/// <param name="resume">Advances the replica.</param>
internal sealed class DeferredMultiplier(IGroupHost host, Action resume)
{
    private readonly Dictionary<ContentHash, Task<byte[]?>> _running = [];

    public bool IsRunning => _running.Values.Any(task => !task.IsCompleted);

    public byte[]? Multiply(byte[] scalar, byte[] points)
    {
        if (BatchCrypto.Installed is not { } crypto || points.Length < PointsMin * X25519.SizeBytes) return KeyBoxes.MultiplyNow(scalar, points);
        var key = ContentHash.Of(scalar);
        if (!_running.TryGetValue(key, out var task))
        {
            // The result for a chapter that has ended meanwhile is never collected.
            if (_running.Count >= ResultsMax) _running.Clear();
            _running[key] = task = crypto.MultiplyAllAsync(scalar, points);
            host.Do(new ObjectEffect.Await(task, resume));
        }
        if (!task.IsCompleted) return null;
        _running.Remove(key);
        return task.IsCompletedSuccessfully && task.Result is { } products ? products : KeyBoxes.MultiplyNow(scalar, points);
    }

    private const int PointsMin = 4, ResultsMax = 16;
}

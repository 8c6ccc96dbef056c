using Akka.Dispatch;

namespace Hhs.Actors;

/// <summary>Executor that runs a dispatcher's work on up to <paramref name="countMax"/> threads of its own, which block as soon as there is no work.</summary>
/// <remarks>
/// Akka's own threads busy-wait for more work, hundreds of times per second in an idle node.
/// That takes processor time away from the app's thread, which has just received a reply and wants to continue.
/// A thread starts when all others are busy, and ends when it has long been idle.
/// </remarks>
internal sealed class DedicatedThreads(string id, int countMax) : ExecutorService(id)
{
    private readonly Queue<IRunnable> _queue = [];
    private int _count, _idleCount;
    private bool _isShutDown;

    public override void Execute(IRunnable run)
    {
        lock (_queue)
        {
            _queue.Enqueue(run);
            Monitor.Pulse(_queue);
            if (_queue.Count <= _idleCount || _count == countMax) return;
            _count++;
        }
        new Thread(Run) { IsBackground = true, Name = Id }.UnsafeStart();   // The thread must not inherit the caller's async-local values.
    }

    public override void Shutdown()
    {
        lock (_queue)
        {
            _isShutDown = true;
            Monitor.PulseAll(_queue);
        }
    }

    private void Run()
    {
        while (Dequeue() is { } run) run.Run();
    }

    // Returns null if the calling thread must end.
    private IRunnable? Dequeue()
    {
        lock (_queue)
        {
            _idleCount++;
            bool isPulsed = true;
            while (_queue.Count == 0 && isPulsed && !_isShutDown) isPulsed = Monitor.Wait(_queue, IdleTimeout);
            _idleCount--;
            if (_queue.TryDequeue(out var run)) return run;
            _count--;
            return null;
        }
    }

    internal sealed class Factory(int countMax) : ExecutorServiceFactory
    {
        public override ExecutorService Produce(string id) => new DedicatedThreads(id, countMax);
    }

    private static readonly TimeSpan IdleTimeout = TimeSpan.FromMinutes(1);
}

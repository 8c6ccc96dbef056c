using Akka.Dispatch;

namespace Hhs.Actors.Node;

/// <summary>Executor that runs a dispatcher's work on its own threads. The threads block as soon as there is no work.</summary>
/// <remarks>
/// Akka's own threads busy-wait for more work, hundreds of times per second in an idle node.
/// That takes processor time away from the app's thread, which has just received a reply and wants to continue.
/// </remarks>
internal sealed class DedicatedThreads : ExecutorService
{
    private readonly Queue<IRunnable> _queue = [];
    private bool _isShutDown;

    public DedicatedThreads(string id, int count) : base(id)
    {
        for (int i = 0; i < count; i++) new Thread(Run) { IsBackground = true, Name = id }.Start();
    }

    public override void Execute(IRunnable run)
    {
        lock (_queue)
        {
            _queue.Enqueue(run);
            Monitor.Pulse(_queue);
        }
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

    private IRunnable? Dequeue()
    {
        lock (_queue)
        {
            while (_queue.Count == 0 && !_isShutDown) Monitor.Wait(_queue);
            return _queue.TryDequeue(out var run) ? run : null;
        }
    }

    /// <summary>Creates the threads when the dispatcher's first actor has work.</summary>
    internal sealed class Factory(int count) : ExecutorServiceFactory
    {
        public override ExecutorService Produce(string id) => new DedicatedThreads(id, count);
    }
}

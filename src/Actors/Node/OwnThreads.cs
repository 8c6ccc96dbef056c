using Akka.Dispatch;

namespace Hhs.Actors.Node;

/// <summary>Threads of a dispatcher's own, which sleep as soon as there is nothing to do.</summary>
/// <remarks>
/// Akka's threads spin for a while to look for more work, hundreds of times a second in an idle node.
/// That takes a processor away from the caller that they have just answered.
/// </remarks>
internal sealed class OwnThreads : ExecutorService
{
    private readonly Queue<IRunnable> _waiting = [];
    private bool _ended;

    public OwnThreads(string id, int count) : base(id)
    {
        for (int i = 0; i < count; i++) new Thread(Run) { IsBackground = true, Name = id }.Start();
    }

    public override void Execute(IRunnable run)
    {
        lock (_waiting)
        {
            _waiting.Enqueue(run);
            Monitor.Pulse(_waiting);
        }
    }

    public override void Shutdown()
    {
        lock (_waiting)
        {
            _ended = true;
            Monitor.PulseAll(_waiting);
        }
    }

    private void Run()
    {
        while (Next() is { } run) run.Run();
    }

    private IRunnable? Next()
    {
        lock (_waiting)
        {
            while (_waiting.Count == 0 && !_ended) Monitor.Wait(_waiting);
            return _waiting.TryDequeue(out var run) ? run : null;
        }
    }

    /// <summary>Makes them when the first actor has something to do.</summary>
    internal sealed class Factory(int count) : ExecutorServiceFactory
    {
        public override ExecutorService Produce(string id) => new OwnThreads(id, count);
    }
}

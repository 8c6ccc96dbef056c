using Akka.Dispatch;

namespace Hhs.Actors.Node;

/// <summary>Dedicated threads of a dispatcher, which block as soon as there is no work.</summary>
/// <remarks>
/// Akka's own threads spin while they wait for more work, hundreds of times per second in an idle node.
/// The spinning takes processor time from the caller that has just got its reply.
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

    /// <summary>Creates the threads when the dispatcher's first actor has work.</summary>
    internal sealed class Factory(int count) : ExecutorServiceFactory
    {
        public override ExecutorService Produce(string id) => new OwnThreads(id, count);
    }
}

using Akka.Configuration;
using Akka.Dispatch;

namespace Hhs.Actors.Node;

/// <summary>Configures a dispatcher whose actors share a pool of dedicated threads. The section <c>fork-join-executor</c> sets the pool's size.</summary>
internal sealed class SharedThreadsDispatcher : MessageDispatcherConfigurator
{
    private readonly Dispatcher _dispatcher;

    public SharedThreadsDispatcher(Config config, IDispatcherPrerequisites prerequisites) : base(config, prerequisites)
    {
        int threads = ThreadPoolConfig.ScaledPoolSize(
            config.GetInt("fork-join-executor.parallelism-min"),
            config.GetDouble("fork-join-executor.parallelism-factor"),
            config.GetInt("fork-join-executor.parallelism-max"));
        _dispatcher = new(
            this,
            config.GetString("id"),
            config.GetInt("throughput"),
            null,
            new DedicatedThreads.Factory(threads),
            config.GetTimeSpan("shutdown-timeout"));
    }

    public override MessageDispatcher Dispatcher() => _dispatcher;
}

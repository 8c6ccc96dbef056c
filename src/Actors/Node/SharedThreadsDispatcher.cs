using Akka.Configuration;
using Akka.Dispatch;

namespace Hhs.Actors;

/// <summary>Configures a dispatcher whose actors share a pool of dedicated threads. The section <c>fork-join-executor</c> sets the pool's size.</summary>
internal sealed class SharedThreadsDispatcher : MessageDispatcherConfigurator
{
    private readonly Dispatcher _dispatcher;

    public SharedThreadsDispatcher(Config config, IDispatcherPrerequisites prerequisites) : this(config, prerequisites, ScaledSizeOf(config))
    {
    }

    internal SharedThreadsDispatcher(Config config, IDispatcherPrerequisites prerequisites, int threads) : base(config, prerequisites)
    {
        _dispatcher = new(
            this,
            config.GetString("id"),
            config.GetInt("throughput"),
            null,
            new DedicatedThreads.Factory(threads),
            config.GetTimeSpan("shutdown-timeout"));
    }

    public override MessageDispatcher Dispatcher() => _dispatcher;

    private static int ScaledSizeOf(Config config) => ThreadPoolConfig.ScaledPoolSize(
        config.GetInt("fork-join-executor.parallelism-min"),
        config.GetDouble("fork-join-executor.parallelism-factor"),
        config.GetInt("fork-join-executor.parallelism-max"));
}

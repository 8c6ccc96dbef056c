using Akka.Actor;
using Akka.Cluster.Tools.Singleton;
using Akka.Configuration;
using Akka.Pattern;
using Hhs.Actors;
using Microsoft.Extensions.Configuration;

namespace Hhs.Cluster;

/// <summary>Host for Akka cluster singletons. A singleton runs on the oldest member with the role, and moves when that member leaves or dies.</summary>
/// <remarks>
/// Every node starts the singleton with the same name under the same parent, and gets a proxy to the running instance.
/// A singleton that fails to start, for example during a store outage, is retried with back-off.
/// A singleton that fails later is resumed instead of restarted. A restart would lose its state, which came from messages that are not sent again.
/// </remarks>
internal sealed class ClusterSingletons : ISingletonHost
{
    public static readonly ClusterSingletons Instance = new();

    public bool IsShared => true;

    public void UseIdentity(ActorSystem system, SecretKey identity) => SharedIdentity.Of(system).Set(identity);

    public IActorRef Start(IActorContext context, string name, Props props)
    {
        var supervised = BackoffSupervisor.Props(Backoff.OnStop(props.In(context.System), "it", RetryMin, RetryMax, RandomFactor, UnlimitedRetries)
            .WithSupervisorStrategy(new OneForOneStrategy(failure => failure is ActorInitializationException ? Directive.Stop : Directive.Resume)));
        var settings = ClusterSettings.Of(context.System);
        var manager = ClusterSingletonManagerSettings.Create(settings.Singleton).WithRole(settings.Role);
        if (settings.Role is null || Akka.Cluster.Cluster.Get(context.System).SelfRoles.Contains(settings.Role))
            context.StartActor(ClusterSingletonManager.Props(supervised.In(context.System), PoisonPill.Instance, manager), name);
        var proxy = ClusterSingletonProxySettings.Create(ProxyDefaults, considerAppVersion: false)
            .WithSingletonName(manager.SingletonName).WithRole(settings.Role);
        return context.StartActor(ClusterSingletonProxy.Props((context.Self.Path / name).ToStringWithoutAddress(), proxy), $"{name}-proxy");
    }

    public bool HasSuccessor(ActorSystem system) => NodeDirectory.Of(system).HasSuccessor;

    public IEnumerable<ActorSelection> OtherNodes(ActorSystem system) => NodeDirectory.Of(system).OtherNodes();

    public Task<string?> WhyNotReadyAsync(ActorSystem system) => ClusterHealth.Of(system).WhyNotReadyAsync();

    public string? WhyDegraded(ActorSystem system) => ClusterHealth.Of(system).WhyDegraded();

    public void CheckAppActors(ActorSystem system, IEnumerable<IActorRef> actors) => ObjectRegion.Of(system).ThrowIfAmong(actors);

    public Config HoconFor(IConfiguration section, Config app) =>
        ClusterConfiguration.ClusterKeys(section).WithFallback(ClusterConfiguration.ForHost(section, app, "hhs"));

    // Akka would warn at each start that it has not found a singleton, before it has looked.
    private static readonly Config ProxyDefaults = ConfigurationFactory.ParseString("log-singleton-identification-failure = off")
        .WithFallback(ClusterDefaults.Modules.GetConfig("akka.cluster.singleton-proxy"));

    private const double RandomFactor = 0.2;
    private const int UnlimitedRetries = -1;
    private static readonly TimeSpan RetryMin = TimeSpan.FromSeconds(1), RetryMax = TimeSpan.FromSeconds(10);
}

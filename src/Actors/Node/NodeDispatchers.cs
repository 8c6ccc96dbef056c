using Akka.Actor;
using Akka.Configuration;
using Akka.Dispatch;
using Hhs.Actors.Settings;

namespace Hhs.Actors.Node;

/// <summary>Gives an actor system the dispatchers that a node's actors run on.</summary>
/// <remarks>
/// A dispatcher of the system's own configuration stays, except one that wants a thread for each actor.
/// Added one by one, and not as a fallback of the system's configuration: Akka then makes its serializers anew, without those
/// that the host has added since the start.
/// </remarks>
internal static class NodeDispatchers
{
    public static void AddTo(ActorSystem system)
    {
        var dispatchers = system.Dispatchers;
        foreach (string id in (string[])["hhs.journal.dispatcher", "hhs.objects.dispatcher"])
        {
            bool isThere = dispatchers.HasDispatcher(id);
            var own = system.Settings.Config.HasPath(id) ? system.Settings.Config.GetConfig(id) : HhsSettings.Reference.GetConfig(id);
            bool isPinned = own.GetString("type") == "PinnedDispatcher";
            if (isThere && !isPinned) continue;
            var config = ConfigurationFactory.ParseString($"id = {id}\nexecutor = fork-join-executor")
                .WithFallback(own)
                .WithFallback(dispatchers.DefaultDispatcherConfig);
            MessageDispatcherConfigurator configurator = isPinned
                ? new OwnThreadDispatcher(config, dispatchers.Prerequisites)
                : new DispatcherConfigurator(config, dispatchers.Prerequisites);
            dispatchers.RegisterConfigurator(id, configurator);
        }
    }
}

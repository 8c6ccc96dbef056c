using Akka.Actor;
using Akka.Configuration;
using Akka.Remote;
using Akka.Serialization;

namespace Hhs.Hosting.Tests.AppMessages;

/// <summary>The serializers of apps without Hhs's configuration: Akka's default and Hyperion, each with and without those of Akka.Remote.</summary>
public sealed class AppSerializers : IAsyncDisposable
{
    private readonly ActorSystem[] _systems =
        [Create("json", Config.Empty), Create("json-remote", Remote), Create("hyperion", Hyperion), Create("hyperion-remote", Hyperion.WithFallback(Remote))];

    public static Config Hyperion => ConfigurationFactory.ParseString(
        """
        akka.actor.serializers.hyperion = "Akka.Serialization.HyperionSerializer, Akka.Serialization.Hyperion"
        akka.actor.serialization-bindings { "System.Object" = hyperion }
        akka.actor.serialization-settings.hyperion.surrogates = ["Hhs.Hosting.Tests.AppMessages.BigIntegerSurrogate, Hhs.Hosting.Tests"]
        """).WithFallback(HyperionSerializer.DefaultConfiguration());

    public static Config Quiet => "akka { loglevel = OFF, stdout-loglevel = OFF }";

    // Only the serializers of Akka.Remote count, because the system's provider stays local.
    public static Config Remote => ConfigurationFactory.FromResource("Akka.Remote.Configuration.Remote.conf", typeof(RemoteSettings).Assembly);

    /// <summary>Returns the message as it arrives through each serializer.</summary>
    public IEnumerable<T> CopiesOf<T>(T message) where T : notnull => SystemsFor(message).Select(system => (T)Copy(system, message));

    public IEnumerable<byte[]> BytesOf(object message) => _systems.Select(system => system.Serialization.Serialize(message));

    /// <summary>Returns one line for each serializer that fails on the message, or changes it.</summary>
    public IEnumerable<string> FaultsOf(string name, object message) =>
        [.. from system in SystemsFor(message) let fault = FaultOf(system, message) where fault is not null select $"{name}, with {system.Name}: {fault}"];

    public async ValueTask DisposeAsync() => await Task.WhenAll(_systems.Select(system => system.Terminate()));

    // Without Akka.Remote, Akka's default serializer cannot read any Status.Failure.
    private IEnumerable<ActorSystem> SystemsFor(object message) => _systems.Skip(message is Status.Failure ? 1 : 0);

    private static string? FaultOf(ActorSystem system, object message)
    {
        string sent = PublicState.Of(message);
        try
        {
            string received = PublicState.Of(Copy(system, message));
            int same = sent.AsSpan().CommonPrefixLength(received);
            return received == sent ? null : $"{Excerpt(sent, same)} arrives as {Excerpt(received, same)}";
        }
        catch (Exception failure)
        {
            return failure.GetBaseException().Message;
        }
    }

    private static string Excerpt(string text, int at) => text[Math.Max(0, at - 60)..Math.Min(text.Length, at + 60)];

    private static object Copy(ActorSystem system, object message)
    {
        var serializer = system.Serialization.FindSerializerFor(message);
        return system.Serialization.Deserialize(system.Serialization.Serialize(message), serializer.Identifier, Serialization.ManifestFor(serializer, message));
    }

    private static ActorSystem Create(string name, Config config) => ActorSystem.Create(name, Quiet.WithFallback(config));
}

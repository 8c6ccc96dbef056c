using Akka.Actor;
using Hhs.Replicas;

namespace Hhs.Actors;

// A collection works only in its own process. Akka's marker lets an app pass it to a local actor when serialize-creators or serialize-messages is on.

internal sealed class NodeMap<T>(string name, INamedObjects objects, ItemSerializer<T> format, bool isPrivate = false)
    : ReplicatedMap<T>(name, objects, format, isPrivate), INoSerializationVerificationNeeded where T : notnull;

internal sealed class NodeList<T>(string name, INamedObjects objects, ItemSerializer<T> format, bool isPrivate = false)
    : ReplicatedList<T>(name, objects, format, isPrivate), INoSerializationVerificationNeeded where T : notnull;

internal sealed class NodeLog<T>(string name, INamedObjects objects, ItemSerializer<T> format, bool isPrivate = false)
    : ReplicatedLog<T>(name, objects, format, isPrivate), INoSerializationVerificationNeeded where T : notnull;

internal sealed class NodeSpace<T>(string name, INamedObjects objects, Func<CancellationToken, Task<PublicKey>> ownKey, SpaceShape<T> shape)
    : ReplicatedSpace<T>(name, objects, ownKey, shape), INoSerializationVerificationNeeded where T : class;

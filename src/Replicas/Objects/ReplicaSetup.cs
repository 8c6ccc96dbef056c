using Hhs.Model;
using Hhs.Model.Identity;
using Hhs.Model.Types;

namespace Hhs.Actors.Objects;

/// <summary>Surroundings of a <see cref="ReplicaMachine"/>: all in which a node and a page differ, beside their effects.</summary>
/// <param name="Foreign">The objects that a replica can be judged by.</param>
/// <param name="Identity">Signs what is written here.</param>
/// <param name="Random">Randomness for timers.</param>
/// <param name="Now">Time since any fixed start.</param>
internal sealed record ReplicaSetup(IForeignObjects Foreign, SecretKey Identity, IRandomSource Random, Func<TimeSpan> Now)
{
    /// <summary>Whether no peer will ever be connected, so that nothing missing will come.</summary>
    public bool IsAlone { get; init; }

    /// <summary>Time and name of what an asker writes now; null for neither.</summary>
    public Func<object, Stamp>? StampFor { get; init; }

    /// <summary>The key that signs in an object, or null where writes are refused. Without it, <see cref="Identity"/> signs in all.</summary>
    public Func<ContentHash, SecretKey?>? WriterOf { get; init; }

    /// <summary>Told of an object that has stored entries which may name attachments; null for nobody.</summary>
    public Action<ContentHash>? MayName { get; init; }

    /// <summary>Whether an asker waits no more; null where the time of the question says so alone.</summary>
    public Predicate<object>? HasLeft { get; init; }

    /// <summary>Whether an asker keeps its answer to itself until the next commit. Its write is then answered before it is durable.</summary>
    public Predicate<object>? HoldsAnswerBack { get; init; }
}

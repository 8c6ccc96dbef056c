using System.Runtime.CompilerServices;
using Akka.Actor;
using Hhs.Actors.Node;
using Hhs.Groups;
using Hhs.Replicas;

namespace Hhs.Actors.Collections;

/// <summary>Lets an actor receive the changes of a collection as messages. Source: docs/platforms/akka.md#collections-in-an-actor.</summary>
public static class HhsActorContextExtensions
{
    /// <summary>
    /// Subscribes the actor to a map. The actor receives <see cref="CurrentItems{TChange}"/>, and then an <see cref="ItemChange{T}"/> for each change.
    /// </summary>
    /// <remarks>
    /// <para>
    /// Call it in the actor's constructor. The subscription is a child actor, so it ends when your actor stops or restarts.
    /// </para>
    /// <para>
    /// At most 64 of its messages wait in your actor's mailbox. If your actor falls far behind, several changes of one item arrive as one.
    /// </para>
    /// <para>
    /// The subscription resumes after a temporary failure, such as the loss of a cluster node.
    /// After a permanent failure, your actor receives a <see cref="Status.Failure"/>, and the subscription ends.
    /// </para>
    /// </remarks>
    /// <param name="context">The actor's <c>Context</c>.</param>
    /// <param name="collection">The collection, from <see cref="HhsNode"/> or from dependency injection.</param>
    /// <returns>The subscription, which is the <c>Sender</c> of its messages. Pass it to <c>Context.Stop</c> to unsubscribe.</returns>
    public static IActorRef Subscribe<T>(this IActorContext context, IReplicatedMap<T> collection) where T : notnull =>
        Start(context, ArgumentChecks.NotNull(collection) as IChangeBatches<ItemChange<T>>, collection.ChangesSinceAsync,
            (changes, isFirst) => changes.Where(change => !isFirst || !change.IsRemoved));

    /// <summary>
    /// Subscribes the actor to a list. The actor receives <see cref="CurrentItems{TChange}"/>, and then a <see cref="ListChange{T}"/> for each change.
    /// </summary>
    /// <inheritdoc cref="Subscribe{T}(IActorContext, IReplicatedMap{T})"/>
    public static IActorRef Subscribe<T>(this IActorContext context, IReplicatedList<T> collection) where T : notnull
    {
        var indexes = new ListIndexes();
        return Start(context, ArgumentChecks.NotNull(collection) as IChangeBatches<ListChange<T>>, collection.ChangesSinceAsync, (changes, isFirst) =>
        {
            if (isFirst) indexes.Clear();
            return indexes.Adapt(changes.Where(change => !isFirst || !change.IsRemoved));
        });
    }

    /// <summary>
    /// Subscribes the actor to a log. The actor receives <see cref="CurrentItems{TChange}"/>, and then a <see cref="LogItem{T}"/> for each new item.
    /// </summary>
    /// <inheritdoc cref="Subscribe{T}(IActorContext, IReplicatedMap{T})"/>
    public static IActorRef Subscribe<T>(this IActorContext context, IReplicatedLog<T> collection) where T : notnull =>
        Start(context, ArgumentChecks.NotNull(collection) as IChangeBatches<LogItem<T>>, collection.ChangesSinceAsync);

    /// <summary>
    /// Subscribes the actor to a log. With <c>withRemoved</c>, it also receives the items that leave the log. See <see cref="LogItem{T}.IsRemoved"/>.
    /// </summary>
    /// <inheritdoc cref="Subscribe{T}(IActorContext, IReplicatedMap{T})" path="/remarks|/returns"/>
    public static IActorRef Subscribe<T>(this IActorContext context, IReplicatedLog<T> collection, bool withRemoved) where T : notnull
    {
        ReadBatches<LogItem<T>> read = ArgumentChecks.NotNull(collection) is ReplicatedLog<T> own
            ? (version, cancel) => own.BatchesAsync(version, startsAtOnce: true, withRemoved, cancel)
            : (version, cancel) => collection.ChangesSinceAsync(version, withRemoved, cancel);
        return Start(context, null, read);
    }

    /// <summary>Subscribes the actor to a group's feed. The actor receives a <see cref="FinalWrite{T}"/> for each final write after a position.</summary>
    /// <remarks>
    /// <para>
    /// Call it in the actor's constructor. The next write comes when your actor has handled the last one, so a restart skips none and repeats none.
    /// An actor that stashes writes, as a persistent one does, must ignore a write whose <c>Sender</c> is an earlier subscription.
    /// </para>
    /// <para>
    /// It resumes after a temporary failure, such as the loss of a cluster node. After a permanent one, your actor receives a <see cref="Status.Failure"/>.
    /// </para>
    /// </remarks>
    /// <param name="context">The actor's <c>Context</c>.</param>
    /// <param name="open">Opens the group. It runs outside your actor, and again whenever the subscription resumes.</param>
    /// <param name="after">
    /// Reads the stored <see cref="FinalWrite{T}.Position"/> of the last handled write, or null to begin with the oldest.
    /// It runs outside your actor, after that has handled the messages from before its restart.
    /// </param>
    /// <returns>The subscription, which is the <c>Sender</c> of its messages. Pass it to <c>Context.Stop</c> to unsubscribe.</returns>
    public static IActorRef Subscribe<T>(this IActorContext context, Func<Task<IGroup<T>>> open, Func<string?> after) where T : class
    {
        ArgumentNullException.ThrowIfNull(open);
        ArgumentNullException.ThrowIfNull(after);
        ReadBatches<FinalWrite<T>> read = ReadAsync;
        return ArgumentChecks.NotNull(context).StartActor(Props.Create(() => new SubscriptionActor<FinalWrite<T>>(read, null, true)));

        async IAsyncEnumerable<ChangeBatch<FinalWrite<T>>> ReadAsync(string? position, [EnumeratorCancellation] CancellationToken cancel)
        {
            var group = await open().WaitAsync(cancel).ConfigureAwait(false);
            await foreach (var write in group.FeedAsync(position ?? after(), cancel).ConfigureAwait(false)) yield return new([write], write.Position);
        }
    }

    // The library's collections send a first batch even if they are empty. An app's own implementation, such as a test double, only has the public method.
    private static IActorRef Start<TChange>(
        IActorContext context, IChangeBatches<TChange>? batches, ReadBatches<TChange> changesSince, AdaptBatch<TChange>? adapt = null) where TChange : class
    {
        var read = batches is null ? changesSince : (version, cancel) => batches.BatchesAsync(version, startsAtOnce: true, cancel);
        return ArgumentChecks.NotNull(context).StartActor(Props.Create(() => new SubscriptionActor<TChange>(read, adapt, false)));
    }
}

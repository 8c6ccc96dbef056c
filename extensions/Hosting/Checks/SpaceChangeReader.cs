using Hhs.Actors.Collections;
using Hhs.Replicas;

namespace Hhs.Hosting;

/// <summary>Converts a proposed transaction into a <see cref="SpaceChange{T}"/>, and refuses it if an item does not fit its class.</summary>
/// <param name="shape">The members that the app's class declares.</param>
/// <param name="options">The options of the app's check, or null if the app has no check.</param>
internal sealed class SpaceChangeReader<T>(SpaceShape<T> shape, CheckOptions? options) : IChangeReader where T : class
{
    private readonly ValidateItems?[] _validators = options is null ? [] : shape.Visit(new SpaceItemValidators(options.AllowUnknownProperties));

    public Type ChangeType => typeof(SpaceChange<T>);

    public IWritePreview CreatePreview() => new SpacePreview(asksApp: options is not null);

    public string? Read(IProposedChange proposed, string name, string userId, out object? change)
    {
        var transaction = ((ProposedTransaction)proposed).Preview;
        var named = new NamedMembers(transaction.Before.Members);
        // During an update of a cluster, the device may have opened the space at an instance whose class has fewer members.
        if (shape.MissingIn(named) is [var (missing, _), ..])
            throw new InvalidOperationException($"'{name}' lacks the member '{missing}' until an instance of this version opens it");
        object[] members = shape.ArgumentsOf(named);
        change = new SpaceChange<T>(name, userId, shape.Construct(members), transaction);
        return _validators.Select((validate, i) => validate?.Invoke(transaction, members[i])).FirstOrDefault(problem => problem is not null);
    }
}

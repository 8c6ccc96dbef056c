using Hhs.Actors.Objects;
using Hhs.Model;
using Hhs.Replicas;

namespace Hhs.Actors.Tests.Objects;

/// <summary>Effects of a machine, noted in the place of being carried out.</summary>
internal sealed class EffectLog
{
    private readonly List<object> _effects = [];

    public string[] Names => [.. _effects.Select(NameOf)];

    public IEnumerable<Reject> Refusals =>
        _effects.OfType<ObjectEffect.Answer>().Select(answer => answer.Message).OfType<ObjectProtocol.Refused>().Select(refused => refused.Why);

    public void Add(object effect) => _effects.Add(effect);

    public T Single<T>() => Assert.Single(_effects.OfType<T>());

    /// <summary>The names of the effects since the last time.</summary>
    public string[] Take()
    {
        string[] names = Names;
        _effects.Clear();
        return names;
    }

    private static string NameOf(object effect) => effect switch
    {
        ObjectEffect.Answer(var to, var message) => $"{message.GetType().Name} to {to}",
        ObjectEffect.Notify(var to, _) => $"Notify {to}",
        _ => effect.GetType().Name,
    };
}

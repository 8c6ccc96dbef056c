using Hhs.Model;
using Hhs.Model.Dag;
using Hhs.Model.Json;
using Hhs.Model.Tests.States.Oracle;

namespace Hhs.Fuzz.Tests.Generator;

/// <summary>Draws forged entries with keys, requests for keys, or contents.</summary>
internal static class ForgedParts
{
    public static Step? Keys(Situation now)
    {
        if (now.Author(Right.Read) is not { } author) return null;
        var keys = ForgedKeys.Draw(now);
        return Forger.Step(author, $"sends keys {keys}", (history, on, dice) =>
        {
            var salt = dice.Hash();
            history.Forger.Write(author, on, salt, keys.PartFor(history, author, on, salt));
        });
    }

    public static Step? Need(Situation now)
    {
        if (now.Author(Right.Read) is not { } author) return null;
        var epoch = EpochChoice.Draw(now);
        return Forger.Step(author, $"needs {epoch}", (history, on, dice) =>
            history.Forger.Write(author, on, dice.Hash(), ("need", new Literal.Array(epoch.Find(history, dice.Hash()).ToString()))));
    }

    public static Step? Content(Situation now)
    {
        if (now.Author(Right.Write) is not { } author) return null;
        var choice = EpochChoice.Draw(now);
        int operation = now.Dice.Next(1000);
        int? named = now.Dice.OneIn(4) ? now.EarlierStep() : null;
        string place = named is null ? "" : $", and names step {named} as its base";
        return Forger.Step(author, $"writes operation {operation} under {choice}{place}", (history, on, dice) =>
        {
            var (epoch, salt) = (choice.Find(history, dice.Hash()), dice.Hash());
            byte[] text = JsonText.Write(TextOf(history, on, named, new(operation)));
            string cipher = ContentCipher.Encrypt(text, history.Forger.SeedOf(epoch) ?? ForgedKeys.FalseSeed, history.Outer.Id, author.Id, salt);
            history.Forger.Write(author, on, salt, ("content", Literal.Map.Of(("epoch", epoch.ToString()), ("text", cipher))));
        });
    }

    private static Literal.Map TextOf(PrivateHistory history, Position on, int? named, Dice dice)
    {
        var version = named is { } step ? history.VersionAfter([step]) : history.VersionOf(on);
        var (contents, at) = history.Source.Local.Members!.At(version)!.Value;
        var text = Literal.Map.Of(("do", RandomOperations.Next(contents, at, dice)));
        if (named is null) return text;
        var heads = dice.OneIn(4) ? history.Log.PositionOf(version) : contents.Scope.Log.PositionOf(at);
        return text.With("on", heads.ToLiteral());
    }
}

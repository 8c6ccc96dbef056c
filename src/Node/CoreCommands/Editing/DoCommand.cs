using Hhs.Actors.Objects;

namespace Hhs.Node;

/// <summary><c>hhs do</c>: applies any operation that an object's data type declares, so a type needs no commands of its own.</summary>
internal static class DoCommand
{
    public static Command Make()
    {
        var operation = new Argument<string[]>("OPERATION")
        {
            Description = "An operation of the type, with its argument: add 5, or set FIELD=VALUE",
            Arity = ArgumentArity.OneOrMore,
        };
        var json = Values.JsonOption();
        var command = new Command("do", "Apply any operation of the object's type, written as for 'hhs tx --do'") { operation, json };
        return ObjectCommand.WithWriteAction(command, async (parsed, _, handle) =>
        {
            string[] words = parsed.GetValue(operation)!;
            string text = string.Join(' ', words);
            var parser = new OperationParser(value => Values.Parse(value, parsed.GetValue(json)), text);
            if (parser.Operation(handle.TypeId, words[0], words.Length == 1 ? null : text[(words[0].Length + 1)..]) is not var (known, given))
                throw TypeNames.UnreadableError(handle) ?? CommandException.BadInput(
                    $"a {TypeNames.Of(handle.TypeId)} has no operation '{text}'; it has {OperationParser.OperationsOf(handle.TypeId)}");
            return (await handle.ApplyAsync(new ObjectMessages.Do(known.Word, given)), $"did {text}");
        });
    }
}

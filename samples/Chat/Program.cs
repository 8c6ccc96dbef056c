using Hhs.Actors.Collections;
using Hhs.Actors.Node;

if (args is not [var name, var place])
{
    Console.WriteLine("""
        dotnet run NAME ws://127.0.0.1:4000    begins a chat, and shows an invitation
        dotnet run NAME hhs:...                joins it
        """);
    return 2;
}

// Everybody has the whole chat in a folder of their own, and can write there while the others are away.
bool isGuest = place.StartsWith("hhs:", StringComparison.Ordinal);
await using var node = await HhsNode.StartAsync(new() { DataDirectory = name, Listen = isGuest ? [] : [new Uri(place)] });
var chat = node.Log<Message>("chat");
if (isGuest)
{
    await chat.JoinAsync(place);
    await (await chat.LogAsync()).Object.WhenHereAsync();   // until somebody who has it is connected
}
else Console.WriteLine($"Others join with: dotnet run NAME {await chat.InviteAsync()}");

_ = ShowAsync();
while (Console.ReadLine() is { Length: > 0 } text) await chat.AppendAsync(new(name, text));
return 0;

async Task ShowAsync()
{
    await foreach (var said in chat.ChangesAsync(withAll: true)) Console.WriteLine($"{said.Item?.From}: {said.Item?.Text}");
}

internal sealed record Message(string From, string Text);

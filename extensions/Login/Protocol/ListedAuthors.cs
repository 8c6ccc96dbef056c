namespace Hhs.Login;

/// <summary>Whose lost writes a device lists. Its own writes are those that it replays when it moves to a new generation.</summary>
internal enum ListedAuthors { All, Others, Own }

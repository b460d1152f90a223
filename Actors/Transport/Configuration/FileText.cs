namespace ActorUdp.Configuration;

/// <summary>
/// Reads the text of a file in the same way as Akka's parser. Finds what the parser refuses, what it never finishes, and what it
/// reads otherwise than it looks.
/// </summary>
internal sealed class FileText
{
    private const int MaximumDepth = 100;
    private const int MaximumProblems = 20;
    private const string NotInText = "$\"{}[]:=,#`^?!@*&\\";

    private static readonly string[] _functions = ["file(", "url(", "classpath(", "required("];

    private readonly string _text;
    private readonly List<ConfigurationProblem> _problems = [];
    private int _at;
    private int _depth;
    private int _faultyLine;
    private (int At, int Line) _counted = (0, 1);

    /// <param name="file">The name of the file, for messages.</param>
    /// <param name="text">Its content.</param>
    public FileText(string file, string text)
    {
        Path = file;
        _text = text;
        try
        {
            ReadFile();
            IsReadable = true;
        }
        catch (UnreadableException)
        {
            // The last problem has the reason.
        }
    }

    /// <summary>The name of the file.</summary>
    public string Path { get; }

    /// <summary>Its content.</summary>
    public string Text => _text;

    /// <summary>Errors with the numbers of their lines.</summary>
    public IReadOnlyList<ConfigurationProblem> Problems => _problems;

    /// <summary>
    /// Whether Akka's parser can read the text. If not, it throws, or uses more and more memory until the process ends.
    /// </summary>
    public bool IsReadable { get; }

    /// <summary>
    /// Whether a missing or wrong character gives other text than itself another meaning, so that a check of settings would
    /// mislead.
    /// </summary>
    public bool IsMisleading { get; private set; }

    /// <summary>The number of the first line with <c>include</c>. Null if there is none.</summary>
    public int? FirstInclude { get; private set; }

    private bool IsEnd => _at >= _text.Length;

    private char Current => IsEnd ? '\0' : _text[_at];

    private bool IsComment => IsBefore("#") || IsBefore("//");

    private bool IsAssignment => IsBefore("=") || IsBefore(":");

    private bool IsKey => !IsEnd && !IsComment && Current != '.' && !NotInText.Contains(Current);

    private bool IsText => !IsEnd && !char.IsWhiteSpace(Current) && !IsComment && !NotInText.Contains(Current);

    private bool IsSubstitution => StartsWith("${");

    private bool StartsWith(string mark) => !IsEnd && string.CompareOrdinal(_text, _at, mark, 0, mark.Length) == 0;

    // Akka's parser doesn't recognize some marks at the end of the text.
    private bool IsBefore(string mark) => _at + mark.Length < _text.Length && StartsWith(mark);

    private void ReadFile()
    {
        SkipBlank();
        if (Current != '{')
        {
            ReadSection(null);
            return;
        }
        ReadSection(_at++);
        SkipBlank();
        if (!IsEnd)
            Misread(_at, "the } before it ends the file, so the rest is ignored. Delete it, or move it to the end");
    }

    /// <summary>Reads keys and values up to the end of a section.</summary>
    /// <param name="start">The position of its {. Null if it has none, because it is the whole file.</param>
    private void ReadSection(int? start)
    {
        Enter();
        while (true)
        {
            SkipBlank();
            if (IsEnd)
            {
                if (start is { } open)
                    Misread(open, "the section that begins here isn't closed. Add the missing }");
                break;
            }
            if (Current == '}')
            {
                if (start is null)
                {
                    Misread(_at, "this } closes nothing, and the rest of the file is ignored. Delete it, or add the missing {");
                    _at = _text.Length;
                }
                _at++;
                break;
            }
            if (!TryInclude())
                ReadKey();
        }
        _depth--;
    }

    private bool TryInclude()
    {
        const string Include = "include";
        var start = _at;
        if (!StartsWith(Include))
            return false;
        _at += Include.Length;
        if (char.IsWhiteSpace(Current) || IsComment)
        {
            SkipBlank();
            if (Current == '"')
            {
                FirstInclude ??= LineOf(start);
                ReadQuoted();
                return true;
            }
            if (_functions.Any(StartsWith))
                Misread(start, "Akka.NET only knows include with a path in quotes: include \"common.conf\"");
        }
        _at = start;
        return false;
    }

    private void ReadKey()
    {
        var start = _at;
        if (Current == '"')
        {
            ReadQuoted();
        }
        else
        {
            while (IsKey)
                Advance();
        }
        var key = _text[start..Math.Min(_at, _text.Length)].Trim();
        if (key.Length == 0)
        {
            RefuseCharacter();
            Misread(
                _at,
                Current == '['
                    ? "HOCON has no headings in brackets. Write a section: name { … }"
                    : $"there is no key before this {Current}");
            _at++;
            return;
        }

        // The rest may be a secret.
        var name = key.Split((char[]?)null, 2)[0];
        if (key[0] != '"' && key.Contains('\n', StringComparison.Ordinal))
            Misread(start, $"there is no = or {{ after {name}");
        else if (key[^1] == '+' && Current == '=')
            Misread(start, $"Akka.NET doesn't know +=, and ignores this line. Write the whole list: {name.TrimEnd('+')} = […]");
        SkipBlank();
        while (!IsEnd && !IsAssignment && Current is not ('.' or '{'))
        {
            Misread(start, $"there is no = or {{ after {name}");
            SkipToken();
        }
        if (IsEnd)
        {
            Misread(start, $"there is no = or {{ after {name}");
        }
        else if (Current == '.')
        {
            _at++;
            SkipBlank();
            Enter();
            if (!IsEnd)
                ReadKey();
            _depth--;
        }
        else if (Current == '{')
        {
            ReadSection(_at++);
            RefuseComma();
        }
        else
        {
            _at++;
            ReadValue(start, name);
        }
    }

    /// <summary>Skips what Akka's parser ignores between a key and its value.</summary>
    private void SkipToken()
    {
        if (Current == '"')
        {
            ReadQuoted();
        }
        else if (IsKey)
        {
            while (IsKey)
                Advance();
        }
        else
        {
            RefuseCharacter();
            _at++;
        }
        SkipBlank();
    }

    /// <param name="start">The position of the key.</param>
    /// <param name="name">The key, or null for an element of a list.</param>
    private void ReadValue(int start, string? name)
    {
        if (IsEnd)
            throw Unreadable(start, $"{name} has no value");
        var assign = _at;
        SkipBlank();
        var first = _at;
        var isOnNextLine = name is not null && _text.AsSpan(assign, first - assign).Contains('\n');
        var isText = false;
        while (IsText || IsSubstitution || Current is '[' or '{' or '"')
        {
            if (Current == '{')
            {
                if (isText)
                {
                    Misread(
                        start,
                        isOnNextLine
                            ? $"{name} has no value"
                            : "text before a { is ignored. Write KEY { … }, or put the text in quotes");
                }
                ReadSection(_at++);
            }
            else if (Current == '[')
            {
                ReadList();
            }
            else if (Current == '"')
            {
                ReadQuoted();
            }
            else if (IsSubstitution)
            {
                ReadSubstitution();
            }
            else
            {
                isText = true;
                while (IsText)
                    Advance();
                if (IsAssignment)
                {
                    throw Unreadable(
                        isOnNextLine ? start : _at,
                        isOnNextLine
                            ? $"{name} has no value. If it is a section, write {name} {{ … }}"
                            : $"text with {Current} must be in quotes");
                }
            }
            while (IsBefore(" ") || IsBefore("\t"))
                _at++;
        }
        if (_at == first && (name is not null || Current == ','))
        {
            Misread(
                name is null ? _at : start,
                name is null ? "there is nothing before this comma. Delete it" : $"{name} has no value");
        }
        else if (Current is '=' or ':')
        {
            Misread(isOnNextLine ? start : _at, isOnNextLine ? $"{name} has no value" : $"text with {Current} must be in quotes");
        }
        if (Current == ',')
            _at++;
        else if (!IsEnd && name is not null)
            RefuseCharacter();
    }

    private void ReadList()
    {
        Enter();
        var start = _at++;
        var first = _at;
        SkipBlank();
        if (Current == ']' && _at > first)
            Misread(start, "Akka.NET reads this as a list with an empty element. Write [] without spaces");
        while (!IsEnd && Current != ']')
        {
            var element = _at;
            ReadValue(element, null);
            SkipBlank();
            if (_at == element)
            {
                throw Unreadable(
                    _at,
                    $"{Current} isn't allowed in a list, which begins in line {LineOf(start)}. "
                        + "Add the missing ], or put the text in quotes");
            }
        }
        if (IsEnd)
            Misread(start, "the list that begins here isn't closed. Add the missing ]");
        _at++;
        _depth--;
    }

    private void ReadSubstitution()
    {
        var start = _at;
        _at += 2;
        if (Current == '?')
            throw Unreadable(start, "Akka.NET doesn't support optional substitutions: ${?…}. Set the value in the program");
        while (IsText)
            _at++;
        if (_at == start + 2)
            throw Unreadable(start, "a substitution needs a path: ${akka.loglevel}");
        if (Current != '}')
            Misread(start, "a substitution must be ${path}, without spaces");
        _at++;
    }

    /// <summary>Reads text or a key in quotes.</summary>
    private void ReadQuoted()
    {
        const string Triple = "\"\"\"";
        var start = _at;
        if (StartsWith(Triple))
        {
            var end = _at + 3 > _text.Length ? -1 : _text.IndexOf(Triple, _at + 3, StringComparison.Ordinal);
            if (end < 0)
                Misread(start, $"the text that begins here isn't closed. Add the missing {Triple}");
            _at = end < 0 ? _text.Length : end + 3;
            return;
        }
        _at++;
        while (!IsEnd && Current != '"')
        {
            if (Current == '\\')
                SkipEscape(start);
            else
                _at++;
        }
        _at++;

        // Without one of the marks, the next one has the opposite meaning.
        if (_at > _text.Length
            || (_text.AsSpan(start, _at - start).Contains('\n') && !IsEnd && !char.IsWhiteSpace(Current)
                && !",]}.=:#/".Contains(Current)))
        {
            Misread(start, "a quotation mark is missing: the text that begins here ends in another line");
        }
    }

    private void SkipEscape(int start)
    {
        const string Advice = "In quotes, write \\\\ instead of \\, or / in paths";
        var escaped = _at + 1 < _text.Length ? _text[_at + 1] : '\0';
        if (!"\"\\/bfnrtu".Contains(escaped)
            || (escaped == 'u' && (_at + 6 > _text.Length || !_text[(_at + 2)..(_at + 6)].All(char.IsAsciiHexDigit))))
        {
            throw Unreadable(_at, $"\\{escaped} has no meaning. {Advice}");
        }
        if (_at == start + 3 && char.IsAsciiLetter(_text[start + 1]) && _text[start + 2] == ':' && char.IsAsciiLetter(escaped))
            Misread(_at, $"\\{escaped} isn't read as two characters. {Advice}");
        _at += 2;
    }

    private void SkipBlank()
    {
        while (true)
        {
            while (!IsEnd && char.IsWhiteSpace(Current))
                Advance();
            if (!IsComment)
                return;
            var end = _text.IndexOf('\n', _at);
            if (_text.AsSpan(_at, (end < 0 ? _text.Length : end) - _at).TrimEnd('\r').Contains('\r'))
            {
                Misread(
                    _at,
                    "a comment ends at a line feed, which this file doesn't have. Save it with line endings of Linux or Windows");
            }
            _at = end < 0 ? _text.Length : end + 1;
        }
    }

    /// <summary>Goes to the next character outside of quotes and comments.</summary>
    private void Advance()
    {
        if (Typography.IsQuote(Current) || (Typography.IsSpace(Current) && IsBetweenLetters()))
            Add(_at, Typography.Describe(Current)!);
        _at++;
    }

    // Akka's parser ends the value at such a space.
    private bool IsBetweenLetters() =>
        _at > 0 && _at + 1 < _text.Length && char.IsLetterOrDigit(_text[_at - 1]) && char.IsLetterOrDigit(_text[_at + 1]);

    /// <summary>Throws if no key can begin here.</summary>
    private void RefuseCharacter()
    {
        if (NotInText.Contains(Current) && Current is not ('"' or '{' or '}' or '[' or ']') && !IsComment && !IsAssignment)
        {
            throw Unreadable(
                _at, Current == ',' ? "this comma isn't allowed here. Delete it" : $"text with {Current} must be in quotes");
        }
    }

    private void RefuseComma()
    {
        var at = _at;
        SkipBlank();
        if (Current == ',')
            throw Unreadable(at, "Akka.NET allows no comma after a section. Delete it");
    }

    private void Enter()
    {
        if (++_depth > MaximumDepth)
            throw Unreadable(_at, $"sections and lists are nested deeper than {MaximumDepth}");
    }

    private int LineOf(int at)
    {
        // Counts only what is new, because a file may have many problems.
        var (from, line) = at >= _counted.At ? _counted : (0, 1);
        var mark = _text.Contains('\n', StringComparison.Ordinal) ? '\n' : '\r';
        _counted = (at, line + _text.AsSpan(from, Math.Min(at, _text.Length) - from).Count(mark));
        return _counted.Line;
    }

    /// <summary>Reports text that has another meaning than it looks. What follows is then often wrong, too.</summary>
    private void Misread(int at, string message)
    {
        if (!IsMisleading)
            Add(at, message);
        IsMisleading = true;
    }

    private UnreadableException Unreadable(int at, string message)
    {
        Misread(at, message);
        return new UnreadableException();
    }

    private void Add(int at, string message)
    {
        var line = LineOf(at);
        if (line == _faultyLine || _problems.Count == MaximumProblems)
            return;
        _faultyLine = line;
        _problems.Add(new(ProblemSeverity.Error, Path, null, $"line {line}: {message}", ProblemKind.Syntax));
    }

    private sealed class UnreadableException : Exception;
}
